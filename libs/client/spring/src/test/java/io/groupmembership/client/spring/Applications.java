package io.groupmembership.client.spring;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

final class Applications {
    private Applications() {}

    @EnableAutoConfiguration
    static class Automatic {}

    static ConfigurableApplicationContext start(Class<?> bean, String... properties) {
        return new SpringApplicationBuilder(Automatic.class, bean)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(properties)
                .run();
    }
}
