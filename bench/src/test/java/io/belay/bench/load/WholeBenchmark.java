package io.belay.bench.load;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A test that runs a long benchmark or another system from start to end. Together they take a fifth of the suite's time. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(named = "test.benchmarks", matches = "true", disabledReason = "scripts/test --all runs it")
public @interface WholeBenchmark
{
}
