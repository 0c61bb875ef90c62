package io.kringle.samples.auction;

import io.kringle.EntityDefinition;
import io.kringle.samples.Auction;
import io.kringle.samples.ShoppingCart;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;

/**
 * Hosts auctions and carts for a ring of plain servers. Start any number of instances, with the
 * properties {@code kringle.seeds}, {@code kringle.token-file} and {@code
 * kringle.security.issuers}.
 */
@SpringBootApplication
public class AuctionApplication {
  public static void main(String[] arguments) {
    new SpringApplicationBuilder(AuctionApplication.class)
        .web(WebApplicationType.NONE)
        .properties("spring.config.name=auction", "kringle.client=true")
        .run(arguments);
  }

  @Bean
  EntityDefinition<?, ?> auctions() {
    return Auction.ENTITY;
  }

  @Bean
  EntityDefinition<?, ?> carts() {
    return ShoppingCart.ENTITY;
  }
}
