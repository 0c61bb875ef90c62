/** Lists, describes and deletes topics. */
@NullMarked
package io.kringle.pubsub.internal.admin;

import org.jspecify.annotations.NullMarked;
