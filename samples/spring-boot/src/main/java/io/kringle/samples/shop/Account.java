package io.kringle.samples.shop;

import jakarta.servlet.http.HttpSession;
import java.io.Serializable;
import java.security.Principal;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The sample shop's pages for a logged-in customer. All instances share the customer's session. */
@RestController
class Account {
  record Wish(int amount) implements Serializable {}

  @GetMapping("/account")
  String greet(Principal customer) {
    return "Hello, " + customer.getName();
  }

  @PostMapping("/account/wishes/{product}")
  void wish(
      @PathVariable("product") String product,
      @RequestParam("amount") int amount,
      HttpSession session) {
    session.setAttribute("wish/" + product, new Wish(amount));
  }

  @GetMapping("/account/wishes/{product}")
  int wished(@PathVariable("product") String product, HttpSession session) {
    return session.getAttribute("wish/" + product) instanceof Wish wish ? wish.amount() : 0;
  }
}
