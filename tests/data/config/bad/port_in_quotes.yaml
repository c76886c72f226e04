# port_in_quotes.yaml:3: api.port: "8080" is quoted, so it is a string; write a whole number of 0 or more without quotes
api:
  port: "8080"
