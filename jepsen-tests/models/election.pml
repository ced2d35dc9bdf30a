/* The three survivors of five members elect a leader, in discrete time. Each needs the votes of both others, and
 * only those in the bit set AHEAD have the last entries. Messages take no time, and a candidate needs WRITE ticks to
 * store its own vote, after which its voters need as long. README.md describes the assertion and the flags. */
#ifndef AHEAD
#define AHEAD 1
#endif
#ifndef WRITE
#define WRITE 0
#endif
#define MIN 3
#define MAX 6
#define IN(x, s) (((s) >> (x)) & 1)
#define NOBODY 3

byte timer[3];  /* ticks until the next pre-vote */
byte loyal[3];  /* ticks for which the member still believes in the lost leader */
byte attempts[3], stood, candidate = NOBODY, writing, now, m, i;
bool granted;

inline restart(x) { timer[x] = MIN; do :: timer[x] < MAX -> timer[x]++ :: break od; skip }

inline preVote() {
    printf("%d asks for pre-votes at %d\n", m, now);
    stood = stood | (1 << m); loyal[m] = 0; granted = true;
    attempts[m] = attempts[m] + (IN(m, AHEAD) && candidate == NOBODY);
    assert(attempts[m] <= 2);
    for (i : 0 .. 2) {
        if :: i == m
           :: i != m && (loyal[i] > 0 || IN(i, AHEAD) > IN(m, AHEAD)) -> granted = false
#ifndef RIVALS
           :: i != m && i == candidate && writing > WRITE -> granted = false
#endif
#ifndef IMPATIENT
           :: i != m && candidate != NOBODY && i != candidate && writing <= WRITE -> granted = false
#endif
           :: else ->
#ifdef RESETS
              if :: !IN(i, stood) -> loyal[i] = MIN; restart(i) :: else fi;
#endif
              skip
        fi
    }
    if :: granted -> assert(candidate == NOBODY); candidate = m; writing = 2 * WRITE; timer[m] = 255
       :: else -> restart(m) fi
}

active proctype survivors() {
    atomic { /* The last message of the leader may have arrived one tick later at some members. */
        for (m : 0 .. 2) { restart(m); loyal[m] = MIN; if :: timer[m]++; loyal[m]++ :: skip fi }
    }
    do :: candidate != NOBODY && writing == 0 -> break
       :: else -> atomic {
          if :: timer[0] == 0 -> m = 0 :: timer[1] == 0 -> m = 1 :: timer[2] == 0 -> m = 2 :: else -> m = NOBODY fi;
          if :: m != NOBODY -> preVote()
             :: else ->
                now++; writing = writing - (writing > 0);
                assert(candidate != NOBODY || now <= MIN + MAX);
                for (i : 0 .. 2) { timer[i]--; loyal[i] = loyal[i] - (loyal[i] > 0) }
          fi }
    od
}
