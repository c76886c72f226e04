TEST(Wording, IsChecked) { EXPECT_TRUE(error.message.starts_with("cannot read")); }
