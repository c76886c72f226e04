# tab.yaml:3: invalid YAML: tabs are not allowed for indentation; use spaces
api:
	port: 8080
