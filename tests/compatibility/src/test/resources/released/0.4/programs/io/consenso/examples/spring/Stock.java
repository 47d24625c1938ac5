// block spring-boot-1
