package io.cadastre.hadoop.stack;

import io.cadastre.hadoop.HadoopMaster;
import org.junit.jupiter.api.extension.ExtendWith;

/** The newest Hadoop calls the methods that the client recognizes. */
@ExtendWith(HadoopMaster.class) // Sets the login user, which Hadoop reads once for all tests.
class NewestRoutineTest extends RoutineTest {}
