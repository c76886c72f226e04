#include <sys/socket.h>

#include <gtest/gtest.h>
