package io.holdfast.spring.protection;

import java.util.Set;
import org.aspectj.lang.annotation.Aspect;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.core.Ordered;

/** The ways in which the bean {@code work} is created. */
enum Origin {
  PLAIN(Plain.class),
  WITH_FALLBACK(Recovering.class),
  JDK_PROXY_WITH_FALLBACK(Recovering.class),
  LAZY(OnDemand.class),
  JDK_PROXY(Plain.class),
  REFRESH_SCOPE(Refreshed.class),
  PROTOTYPE(Prototype.class),
  FACTORY_BEAN(FromFactory.class),
  CYCLE(Cycle.class),
  JDK_PROXY_IN_CYCLE(Cycle.class),
  ASYNC_CYCLE(Cycle.class),
  NEEDED_BY_POST_PROCESSOR(ForProcessor.class),
  NEEDED_BY_LATER_ADVISOR(ForAdvisor.class),
  NEEDED_BY_ORDERED_POST_PROCESSOR(ForOrderedProcessor.class),
  FETCHED_BY_FACTORY_POST_PROCESSOR(Fetched.class),
  REGISTERED_SINGLETON(Registered.class),
  ASPECT(AsAspect.class),
  CHILD_CONTEXT(Parent.class);

  final Class<?> beans;

  Origin(Class<?> beans) {
    this.beans = beans;
  }

  boolean hasProxy() {
    return switch (this) {
      case JDK_PROXY_WITH_FALLBACK,
          NEEDED_BY_ORDERED_POST_PROCESSOR,
          FETCHED_BY_FACTORY_POST_PROCESSOR,
          REGISTERED_SINGLETON,
          ASPECT,
          CHILD_CONTEXT ->
          false;
      default -> true;
    };
  }

  /** Returns the methods that Spring may leave uncalled on a bean that has a proxy. */
  Set<String> uncalled() {
    return switch (this) {
      case LAZY,
          REFRESH_SCOPE,
          PROTOTYPE,
          FACTORY_BEAN,
          NEEDED_BY_POST_PROCESSOR,
          NEEDED_BY_LATER_ADVISOR ->
          Set.of("activator", "fallback");
      case WITH_FALLBACK -> Set.of("recover");
      default -> Set.of("fallback");
    };
  }

  static class Parent {}

  static class Plain {
    @Bean
    Work work() {
      return new Work();
    }
  }

  static class Recovering {
    @Bean
    Work work() {
      return new Work.WithFallback();
    }
  }

  static class OnDemand {
    @Bean
    @Lazy
    Work work() {
      return new Work();
    }
  }

  @ImportAutoConfiguration(RefreshAutoConfiguration.class)
  static class Refreshed {
    @Bean
    @RefreshScope
    Work work() {
      return new Work();
    }
  }

  static class Prototype {
    @Bean
    @Scope("prototype")
    Work work() {
      return new Work();
    }
  }

  static class FromFactory {
    @Bean
    FactoryBean<Work> work() {
      return new FactoryBean<>() {
        @Override
        public Work getObject() {
          return new Work();
        }

        @Override
        public Class<?> getObjectType() {
          return Work.class;
        }
      };
    }
  }

  static class Cycle {
    @Bean
    Work work() {
      return new Work();
    }

    @Bean
    Work.Partner partner() {
      return new Work.Partner();
    }
  }

  static class ForProcessor extends Plain {
    @Bean
    static BeanPostProcessor processor(WorkMethods needed) {
      return new BeanPostProcessor() {};
    }
  }

  /** Registers the advisor after Holdfast's, as Shiro's auto-configuration does. */
  static class ForAdvisor extends Plain {
    @Bean
    static BeanDefinitionRegistryPostProcessor library() {
      return registry ->
          registry.registerBeanDefinition("advisor", new RootBeanDefinition(RealmAdvisor.class));
    }
  }

  @SuppressWarnings("serial")
  static class RealmAdvisor extends NameMatchMethodPointcutAdvisor {
    @Autowired WorkMethods needed;
  }

  record OrderedProcessor(int getOrder) implements BeanPostProcessor, Ordered {}

  static class ForOrderedProcessor extends Plain {
    @Bean
    static OrderedProcessor processor(WorkMethods needed) {
      return new OrderedProcessor(0);
    }
  }

  static class Fetched extends Plain {
    @Bean
    static BeanFactoryPostProcessor scanner() {
      return beans -> beans.getBean("work");
    }
  }

  static class Registered {
    @Bean
    BeanFactoryPostProcessor registrar() {
      return beans -> beans.registerSingleton("work", new Work());
    }
  }

  @Aspect
  static class WorkAspect extends Work {}

  static class AsAspect {
    @Bean
    WorkAspect work() {
      return new WorkAspect();
    }
  }
}
