package io.kringle.samples.shop;

import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/**
 * Protects {@code /account} with Spring Security's login form. The user is {@code ada}; Spring Boot
 * logs a password at the start, unless {@code spring.security.user.password} is set.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication
class Login {
  @Bean
  SecurityFilterChain accountSecurity(HttpSecurity http) throws Exception {
    return http.securityMatcher("/account/**", "/login", "/logout", "/default-ui.css")
        .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
        .formLogin(Customizer.withDefaults())
        .build();
  }
}
