/* Elections, joint consensus, crashes, lost disks and readmission. One process number is one incarnation, and a set of
 * members is a bit set. An election is one atomic step, and entries are replicated one at a time. Every entry is a
 * configuration, like the first entry of a Ratis leader. README.md describes the assertions and the flags. */
#ifndef FOUNDERS
#define FOUNDERS 7
#endif
#ifndef CHANGES
#define CHANGES 1
#endif
#ifndef N
#define N 4
#endif
#ifndef TERMS
#define TERMS 3
#endif
#ifndef WIPES
#define WIPES 2
#endif
#define L (TERMS + 2 * CHANGES)
#define B(x) (1 << (x))
#define IN(x, s) (((s) >> (x)) & 1)
#define SIZE(s) (IN(0, s) + IN(1, s) + IN(2, s) + IN(3, s) + IN(4, s))
#define MAJ(s, c) (2 * SIZE((s) & (c)) > SIZE(c))
#define QUORUM(s, c, o) (MAJ(s, c) && ((o) == 0 || MAJ(s, o)))
#define AT(x, y) ((x) * L + (y))
#define CUR(x) (n[x] > 0 -> cur[AT(x, n[x] - 1)] : (IN(x, FOUNDERS) -> FOUNDERS : 0))
#define OLD(x) (n[x] > 0 -> old[AT(x, n[x] - 1)] : 0)
#define LAST(x) (n[x] > 0 -> et[AT(x, n[x] - 1)] * 16 + n[x] : 0)
#define UP(x) (!IN(x, wiped | left))

byte et[N * L], cur[N * L], old[N * L], n[N], term[N], match[N * N], commit[N];
byte leads, used = FOUNDERS, wiped, left, changes, led;
byte unsynced; /* the leaders whose last entry is not on their own disk */
#ifdef MUTE
byte voting = FOUNDERS;
#else
hidden byte voting;
#endif
byte done, doneTerm[L], doneIn[L], doneCur = FOUNDERS, doneOld; /* what has been committed, and in which term */
byte a, b, c;
hidden byte i, k, s, g, x, ok, electsLeader, cc, co;

inline pick(w, low, high) { w = low; do :: w < high -> w++ :: break od; skip }
inline follow(m) { leads = leads & ~B(m); unsynced = unsynced & ~B(m); commit[m] = 0; for (i : 0 .. N - 1) { match[m * N + i] = 0 } }
inline cut(m, to) { do :: n[m] > to -> n[m]--; et[AT(m, n[m])] = 0; cur[AT(m, n[m])] = 0; old[AT(m, n[m])] = 0 :: else -> break od; skip }
inline append(m, t, u, v) { et[AT(m, n[m])] = t; cur[AT(m, n[m])] = u; old[AT(m, n[m])] = v; n[m]++ }
inline write(m, u, v) { append(m, term[m], u, v); unsynced = unsynced | B(m) }
/* g: the members of the set that vote for m; ok: whether m wins */
inline votes(m, set) {
    g = 0;
    for (i : 0 .. N - 1) {
#ifdef BLIND
        ok = IN(i, set) && UP(i) && (LAST(i) <= LAST(m) || !IN(m, CUR(i)));
#else
        ok = IN(i, set) && UP(i) && LAST(i) <= LAST(m);
#endif
#ifdef KNOWN_ONLY
        ok = ok && IN(m, CUR(i));
#endif
#ifdef MUTE
        ok = ok && IN(i, voting);
#endif
        g = g | (ok << i)
    }
    cc = CUR(m); co = OLD(m);
    /* In Ratis, only a member of the new half stands, and the only old member of two needs no vote. */
    ok = IN(m, g & cc) && (QUORUM(g, cc, co) || (co == B(m) && SIZE(cc) == 2))
}
/* ok: whether a may send its entry k to b. A member that is being removed receives it after the new majority. */
inline sendable() {
    ok = true;
#ifndef EAGER
    if :: k < n[a] && IN(b, OLD(a) & ~CUR(a)) ->
          g = 0; cc = CUR(a);
          for (i : 0 .. N - 1) { g = g | ((match[a * N + i] > k) << i) }
          ok = MAJ(g | B(a), cc);
          if :: ok && !MAJ(g, cc) && k == n[a] - 1 -> unsynced = unsynced & ~B(a) /* waits for its disk */ :: else fi
       :: else fi
#endif
}
inline leave() {
    printf("%d leaves\n", a); assert(!IN(a, doneCur | doneOld));
    follow(a); cut(a, 0); term[a] = 0; left = left | B(a)
}
/* ok: whether the log of a shows that it has been a member */
inline wasMember() {
    ok = IN(a, FOUNDERS);
    for (i : 0 .. L - 1) { ok = ok || IN(a, (old[AT(a, i)] > 0 -> old[AT(a, i)] : cur[AT(a, i)])) }
    skip
}
inline propose(out, into) {
    co = CUR(a); cc = (co & ~out) | into; g = 31 & ~(wiped | left);
    if :: IN(a, leads) && commit[a] == n[a] && OLD(a) == 0 && changes < CHANGES && QUORUM(g, cc, co) &&
          (!out || !into || SIZE(cc) > 2) ->
          write(a, cc, co); changes++; used = used | cc;
          printf("%d proposes %d -> %d\n", a, co, cc)
       :: else fi
}
#ifdef SELF_REMOVAL
#define REMOVABLE CUR(a)
#else
#define REMOVABLE (CUR(a) & ~B(a))
#endif
#define NEXT SIZE(used)
#define STAGED (NEXT < N && match[a * N + NEXT] == n[a])

active proctype cluster() {
    do :: atomic {
        pick(a, 0, N - 1);
        if
        :: UP(a) && term[a] < TERMS && n[a] < L -> pick(b, 1, B(N) - 1); pick(c, term[a] + 1, TERMS);
           d_step {
               votes(a, b);
               for (k : 0 .. N - 1) { ok = ok && (!IN(k, b) || term[k] < c) }
               if :: ok && g == b && (b & ~(cc | co | B(a))) == 0 ->
                     printf("%d is elected in term %d by %d\n", a, c, b);
                     assert(!IN(c, led)); led = led | B(c);
                     for (k : 0 .. L - 1) { assert(k >= done || doneIn[k] > c || et[AT(a, k)] == doneTerm[k]) }
                     for (k : 0 .. N - 1) { if :: IN(k, b) -> term[k] = c; follow(k) :: else fi }
                     leads = leads | B(a); write(a, cc, co)
                  :: else fi }
        :: IN(a, leads) -> pick(b, 0, N - 1);
           d_step {
               if :: a != b && UP(b) && term[b] <= term[a] && (IN(b, CUR(a) | OLD(a)) || (b == NEXT && changes < CHANGES && commit[a] > 0)) ->
                     term[b] = term[a]; follow(b); k = 0;
                     do :: k < n[a] && et[AT(a, k)] == et[AT(b, k)] -> assert(cur[AT(a, k)] == cur[AT(b, k)]); k++ :: else -> break od;
                     sendable();
                     if :: k < n[a] && ok -> cut(b, k); append(b, et[AT(a, k)], cur[AT(a, k)], old[AT(a, k)]); k++ :: else fi;
                     match[a * N + b] = k; voting = voting | (B(b) & (CUR(b) | OLD(b)));
                     printf("%d sends entry %d to %d\n", a, k, b)
                  :: else fi }
        :: IN(a, leads) && commit[a] < n[a] ->
           d_step {
               g = B(a); cc = CUR(a); co = OLD(a);
               for (k : 0 .. N - 1) { g = g | ((match[a * N + k] == n[a]) << k) }
               if :: QUORUM(g, cc, co) ->
                     commit[a] = n[a]; unsynced = unsynced & ~B(a); printf("%d commits %d entries\n", a, n[a]);
                     for (k : 0 .. n[a] - 1) {
                         if :: k < done -> assert(doneTerm[k] == et[AT(a, k)])
                            :: else -> doneTerm[k] = et[AT(a, k)]; doneIn[k] = term[a]; done++; doneCur = cc; doneOld = co fi }
                     if :: co != 0 && n[a] < L -> write(a, cc, 0) :: co == 0 && !IN(a, cc) -> leave() :: else fi
                  :: else fi }
        :: IN(a, leads) -> pick(b, 0, N - 1);
           if :: IN(b, REMOVABLE) && STAGED -> d_step { x = NEXT; propose(B(b), B(x)) }
              :: b == a && STAGED -> d_step { x = NEXT; propose(0, B(x)) }
              :: IN(b, REMOVABLE) -> d_step { propose(B(b), 0) }
              :: else fi
        :: IN(a, leads) && NEXT < N && match[a * N + NEXT] > 0 -> /* the new member keeps the entries that it has */
           d_step { x = NEXT; match[a * N + x] = 0; printf("%d cancels the addition of %d\n", a, x) }
#ifdef LATE_CANCEL
        :: IN(a, leads) && OLD(a) != 0 && commit[a] == n[a] - 1 && commit[a] > 0 ->
           d_step { k = n[a] - 1; cut(a, k); unsynced = unsynced & ~B(a); printf("%d withdraws its change\n", a);
                    for (i : 0 .. N - 1) { if :: match[a * N + i] > k -> match[a * N + i] = k :: else fi }
                    skip }
#endif
        :: UP(a) && IN(a, used) -> pick(b, 0, IN(a, unsynced));
           d_step { k = n[a] - b; cut(a, k); follow(a); printf("%d restarts with %d entries\n", a, k);
                    voting = (voting & ~B(a)) | (B(a) & CUR(a) & (OLD(a) > 0 -> OLD(a) : 255)) }
        :: UP(a) && IN(a, used) && SIZE(wiped) < WIPES ->
           d_step { follow(a); cut(a, 0); term[a] = 0; printf("%d loses its disk\n", a);
#ifndef SAME_ID
                    wiped = wiped | B(a); voting = voting & ~B(a)
#endif
           }
        :: UP(a) && IN(a, used & ~leads) -> pick(b, 0, N - 1);
           d_step { /* b, which may be a deposed leader, tells a candidate or a member that asks to shut down */
               wasMember();
               if :: IN(b, leads) && OLD(b) == 0 && commit[b] == n[b] && !IN(a, CUR(b)) &&
                     (IN(a, CUR(a)) -> n[a] < n[b] : ok && n[a] <= n[b]) -> leave()
#ifdef LEAVES
                  :: ok && !IN(a, CUR(a)) -> leave()
#endif
                  :: else fi }
#ifndef SAFETY_ONLY
        :: a == 0 -> d_step {
            for (s : 1 .. B(N) - 1) { /* s: a majority of the committed configuration, and of every later one */
                electsLeader = (s & wiped) != 0 || !QUORUM(s, doneCur, doneOld);
                for (x : 0 .. N - 1) { if :: !electsLeader && IN(x, s) && n[x] > done -> cc = CUR(x); co = OLD(x); electsLeader = !QUORUM(s, cc, co) :: else fi }
                for (x : 0 .. N - 1) { if :: !electsLeader && IN(x, s) -> votes(x, s); electsLeader = ok :: else fi }
                if :: !electsLeader -> printf("the members %d elect nobody\n", s); assert(electsLeader) :: else fi
            }
            skip }
#endif
        :: else
        fi;
        a = 0; b = 0; c = 0
    } od
}
