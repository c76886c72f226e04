#include <unistd.h>

#ifdef __APPLE__
#endif
