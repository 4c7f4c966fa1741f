package io.holdfast.samples.orders;

import io.holdfast.spring.DistributedLock;
import jakarta.persistence.EntityManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Changes orders, one instance at a time. */
@RestController
class Orders {
  private final EntityManager entities;
  private final Limits limits;

  Orders(EntityManager entities, Limits limits) {
    this.entities = entities;
    this.limits = limits;
  }

  record Receipt(int items) {}

  @PostMapping("/orders/{id}/items")
  @DistributedLock(name = "order:#{#id}", fenced = true)
  @Transactional
  Receipt addItem(@PathVariable long id, @RequestParam(defaultValue = "0") long workMillis)
      throws InterruptedException {
    Cart cart = findOrCreate(id);
    // The pause stands for a call to another system.
    System.out.println("adding item " + (cart.items + 1) + " for " + workMillis + " ms");
    Thread.sleep(workMillis);
    return new Receipt(++cart.items);
  }

  @DeleteMapping("/orders/{id}/items")
  @DistributedLock(name = "order:#{#id}", timeout = "5s", fenced = true)
  @Transactional
  void removeItem(@PathVariable long id) {
    Cart cart = findOrCreate(id);
    cart.items = Math.max(0, cart.items - 1);
  }

  private Cart findOrCreate(long id) {
    Cart cart = entities.find(Cart.class, id);
    if (cart == null) {
      cart = new Cart();
      cart.id = id;
      entities.persist(cart);
    }
    return cart;
  }

  @GetMapping("/limit")
  int limit() {
    return limits.getMax();
  }
}
