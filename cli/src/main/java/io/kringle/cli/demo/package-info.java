/** The demo, which starts a ring of local processes and kills some of them under load. */
@NullMarked
package io.kringle.cli.demo;

import org.jspecify.annotations.NullMarked;
