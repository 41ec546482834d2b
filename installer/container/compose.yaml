# compose.yaml -- starts three servers, for clients at localhost:2181,localhost:2182,localhost:2183.
name: paddock

x-server: &server
  image: ${PADDOCK_IMAGE:-paddock:latest}
  pull_policy: never
  restart: unless-stopped
  user: "1000:1000"
  read_only: true
  cap_drop: [ALL]
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, zkserver, ready]
    interval: 5s
    start_period: 30s

x-variables: &variables
  # Without client ports: Curator clients on the host would switch to hostnames that only the containers can resolve.
  ZOO_SERVERS: server.1=zoo1:2888:3888 server.2=zoo2:2888:3888 server.3=zoo3:2888:3888

services:
  zoo1:
    <<: *server
    hostname: zoo1
    environment: {<<: *variables, ZOO_MY_ID: "1"}
    ports: ["127.0.0.1:2181:2181"]
    volumes: ["data1:/data", "datalog1:/datalog"]
  zoo2:
    <<: *server
    hostname: zoo2
    environment: {<<: *variables, ZOO_MY_ID: "2"}
    ports: ["127.0.0.1:2182:2181"]
    volumes: ["data2:/data", "datalog2:/datalog"]
  zoo3:
    <<: *server
    hostname: zoo3
    environment: {<<: *variables, ZOO_MY_ID: "3"}
    ports: ["127.0.0.1:2183:2181"]
    volumes: ["data3:/data", "datalog3:/datalog"]

volumes: {data1: {}, datalog1: {}, data2: {}, datalog2: {}, data3: {}, datalog3: {}}
