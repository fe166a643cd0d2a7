package io.belay.support.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a top-level type that applications may use, together with its public and protected members and nested types. Programs
 * that use it keep working with later releases. This mark takes precedence over {@link Internal} on the type's package.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@PublicApi
public @interface PublicApi
{
}
