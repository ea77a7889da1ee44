package synod.it.differential;

/**
 * One action of one session.
 *
 * @param name the name of the step, unique in its scene
 * @param session the index of the session, from 0
 */
record Step(String name, int session, Action act) {
    @Override
    public String toString() {
        return "s" + session + " " + name;
    }
}
