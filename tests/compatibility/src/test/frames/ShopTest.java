// block build/spring-boot.md @SpringBootTest
// with package io.consenso.examples => package documented.examples
// with @Test => // SpringGuideTest calls this method.
