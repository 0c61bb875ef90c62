package io.kringle.spring;

import io.kringle.testkit.Await;
import jakarta.annotation.PreDestroy;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import jakarta.validation.Valid;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.Pattern;
import java.io.Serializable;
import java.security.Principal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.validator.constraints.ISBN;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.security.autoconfigure.SecurityAutoConfiguration;
import org.springframework.boot.security.autoconfigure.web.servlet.SecurityFilterAutoConfiguration;
import org.springframework.boot.security.autoconfigure.web.servlet.ServletWebSecurityAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.error.ErrorMvcAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.session.SessionFixationProtectionEvent;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.security.web.session.HttpSessionEventPublisher;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.bind.annotation.SessionAttributes;
import org.springframework.web.bind.support.SessionStatus;
import org.springframework.web.context.annotation.SessionScope;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** An ordinary application of Spring MVC and Spring Security, which knows nothing of Kringle. */
@ImportAutoConfiguration({
  TomcatServletWebServerAutoConfiguration.class,
  DispatcherServletAutoConfiguration.class,
  WebMvcAutoConfiguration.class,
  ErrorMvcAutoConfiguration.class,
  ValidationAutoConfiguration.class,
  SecurityAutoConfiguration.class,
  ServletWebSecurityAutoConfiguration.class,
  SecurityFilterAutoConfiguration.class
})
@Import({SessionFlowsApplication.Pages.class, SessionFlowsApplication.Wizard.class})
class SessionFlowsApplication {
  /** The session of the last request for {@code /keep}. */
  static volatile HttpSession kept;

  static volatile Runnable meanwhile = () -> {};

  record Signup(
      @Email String email,
      @Pattern(regexp = "[a-z]+") String name,
      @DecimalMin("18") Integer age,
      @ISBN String book)
      implements Serializable {}

  static class Visits implements Serializable {
    private int count;

    public int next() {
      return ++count;
    }

    @PreDestroy
    public void forget() {
      count = 0;
    }
  }

  static class Endings extends AtomicInteger implements HttpSessionListener {
    @Override
    public void sessionDestroyed(HttpSessionEvent event) {
      addAndGet(event.getSession().getAttribute("cart") == null ? 0 : 1);
    }
  }

  @Bean
  @SessionScope
  Visits visits() {
    return new Visits();
  }

  @Bean
  Endings endings() {
    return new Endings();
  }

  @Bean
  HttpSessionEventPublisher sessionEvents() {
    return new HttpSessionEventPublisher();
  }

  @Bean
  UserDetailsService users() {
    return name -> User.withUsername(name).password("{noop}secret").roles("USER").build();
  }

  /** Here a second login fails. In the other chain it ends the first. */
  @Bean
  @Order(1)
  SecurityFilterChain strictSecurity(HttpSecurity http) throws Exception {
    return http.securityMatcher("/strict/**")
        .formLogin(
            login -> login.loginPage("/strict/login").failureUrl("/refused").defaultSuccessUrl("/"))
        .logout(logout -> logout.logoutUrl("/strict/logout"))
        .sessionManagement(sessions -> sessions.maximumSessions(1).maxSessionsPreventsLogin(true))
        .build();
  }

  @Bean
  SecurityFilterChain security(HttpSecurity http) throws Exception {
    return http.authorizeHttpRequests(requests ->
            requests.requestMatchers("/account").authenticated().anyRequest().permitAll())
        .formLogin(Customizer.withDefaults())
        .sessionManagement(sessions -> sessions.maximumSessions(1))
        .build();
  }

  @Controller
  static class Pages {
    private final Visits visits;
    private final Endings endings;
    private static final Phaser TWINS = new Phaser(2);

    Pages(Visits visits, Endings endings) {
      this.visits = visits;
      this.endings = endings;
    }

    @GetMapping("/csrf")
    @ResponseBody
    String csrf(CsrfToken token) {
      return token.getToken();
    }

    @GetMapping("/account")
    @ResponseBody
    String account(Principal user) {
      return user.getName();
    }

    @PostMapping("/signup")
    String signUp(
        @Valid @ModelAttribute("signup") Signup signup,
        BindingResult errors,
        RedirectAttributes flash) {
      flash.addFlashAttribute("errors", errors);
      return "redirect:/signup";
    }

    @GetMapping("/signup")
    @ResponseBody
    String errors(Model model) {
      return model.getAttribute("errors") instanceof BindingResult errors
          ? errors.getFieldErrors().stream()
              .map(error -> error.getCode())
              .sorted()
              .toList()
              .toString()
          : "none";
    }

    @GetMapping("/cart")
    @ResponseBody
    String add(HttpSession session) {
      if (session.getAttribute("cart") == null) {
        session.setAttribute("cart", new AtomicInteger());
      }
      return "x".repeat(((AtomicInteger) session.getAttribute("cart")).incrementAndGet());
    }

    @GetMapping("/visits")
    @ResponseBody
    String visit() {
      return "visit " + visits.next();
    }

    @GetMapping("/renew")
    @ResponseBody
    String renew(HttpServletRequest request) {
      return "changed " + !request.getSession().getId().equals(request.changeSessionId());
    }

    @GetMapping({"/late/renew", "/late/cart"})
    @ResponseBody
    String changeLate(HttpServletRequest request, HttpSession session) {
      meanwhile.run();
      if (request.getRequestURI().endsWith("renew")) {
        request.changeSessionId();
      } else {
        add(session);
      }
      return "changed";
    }

    @GetMapping({"/renew/large", "/renew/unserializable"})
    @ResponseBody
    String renewAndStore(HttpServletRequest request, HttpSession session) {
      request.changeSessionId();
      session.setAttribute(
          "invalid", request.getRequestURI().endsWith("large") ? new byte[1 << 20] : new Object());
      return "stored";
    }

    @GetMapping("/async")
    void fillCartLater(HttpServletRequest request, HttpServletResponse response) {
      HttpSession session = request.getSession();
      AsyncContext async = request.startAsync(request, response);
      async.start(() -> {
        session.setAttribute("cart", new AtomicInteger(3));
        async.dispatch("/visits");
      });
    }

    @GetMapping("/renew/unflushed")
    void renewAndStoreWithoutABody(HttpServletRequest request, HttpServletResponse response) {
      request.changeSessionId();
      request.getSession().setAttribute("invalid", new Object());
    }

    @GetMapping("/complete")
    void changeAndComplete(HttpServletRequest request, HttpServletResponse response) {
      String change = request.getParameter("change");
      AsyncContext async = request.startAsync();
      HttpServletRequest later = (HttpServletRequest) async.getRequest();
      // The delay lets the filters return first.
      CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
          .execute(() -> {
            try {
              switch (change) {
                case "set" -> later.getSession().setAttribute("cart", new AtomicInteger(3));
                case "add" -> add(later.getSession());
                default -> later.changeSessionId();
              }
            } finally {
              async.complete();
            }
          });
    }

    @GetMapping("/keep")
    void keep(HttpSession session, HttpServletResponse response) {
      kept = session;
    }

    @GetMapping("/timeout")
    @ResponseBody
    String shortenTimeout(HttpSession session) {
      session.setMaxInactiveInterval(3);
      return add(session);
    }

    @GetMapping("/slow")
    @ResponseBody
    String outlastTimeout(HttpSession session) {
      Instant end = Instant.now().plusSeconds(session.getMaxInactiveInterval());
      Await.await().until(() -> Instant.now().isAfter(end));
      return add(session);
    }

    /** Holds two logins after Spring Security has counted, and before it registers them. */
    @EventListener
    void meet(SessionFixationProtectionEvent login) throws InterruptedException, TimeoutException {
      if (login.getAuthentication().getName().equals("twin")) {
        TWINS.awaitAdvanceInterruptibly(TWINS.arrive(), 1, TimeUnit.MINUTES);
      }
    }

    @GetMapping("/end")
    @ResponseBody
    String end(HttpSession session) {
      int before = endings.get();
      session.invalidate();
      return "ended " + (endings.get() - before);
    }
  }

  @Controller
  @SessionAttributes("steps")
  static class Wizard {
    @ModelAttribute("steps")
    List<String> steps() {
      return new ArrayList<>();
    }

    @GetMapping("/wizard")
    String step(@ModelAttribute("steps") List<String> steps, SessionStatus status) {
      steps.add("step");
      if (steps.size() == 3) {
        status.setComplete();
      }
      return "redirect:/step" + steps.size();
    }
  }
}
