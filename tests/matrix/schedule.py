"""When cells start, which of them are played again, and the result of the run."""

import time

import overload

# From the best to the worst.
RESULTS = OK, KNOWN, NOT_JUDGED, FAILED, CRASHED = "ok", "known", "not judged", "FAILED", "CRASHED"
# The start of a cluster is the most expensive part of a cell.
START_INTERVAL = 3
# If no cell is running, the seconds to wait for room.
ROOM_TIMEOUT = 5 * 60


def play_all(plays, jobs, probe, clock=time):
    """A cell that finds no room keeps the result that it has."""
    waiting, running, last_played = sorted(plays, key=lambda play: -play.cell.weight), [], clock.time()
    while waiting or running:
        clock.sleep(START_INTERVAL)
        if running:
            last_played = clock.time()
        for play in [play for play in running if play.has_ended()]:
            running.remove(play)
            play.finish(probe.samples())
        free = jobs - sum(play.cell.weight for play in running)
        play = next((play for play in waiting if play.cell.weight <= free or not running), None)
        if play and overload.has_room(probe.samples(), clock.time(), alone=not running):
            waiting.remove(play)
            play.start()
            running.append(play)
        elif not running and clock.time() - last_played > ROOM_TIMEOUT:
            print(f"The machine has been overloaded for {ROOM_TIMEOUT} s. Cells that were not started: {len(waiting)}.", flush=True)
            return


def retry(plays, jobs, file, probe, clock=time):
    """Plays a cell once more after a failure, and once more after an overload. Only failures are written to the file."""
    retried = set()
    while again := [play for play in plays if play.result in (FAILED, NOT_JUDGED) and (play, play.result) not in retried]:
        if any(play.result == NOT_JUDGED for play in again):
            jobs = max(1, min(jobs, sum(play.cell.weight for play in plays)) // 2)
        print(f"\nPlaying again, with --jobs {jobs}: {' '.join(play.cell.name for play in again)}", flush=True)
        for play in again:
            retried.add((play, play.result))
            if play.result == FAILED:
                print(play.cell.name, file=file, flush=True)
        play_all(again, jobs, probe, clock)
    # Only a pass cancels a failure.
    for play in plays:
        if play.result == NOT_JUDGED and (play, FAILED) in retried:
            play.result = FAILED


def exit_code(results):
    return 1 if FAILED in results or CRASHED in results else 3 if NOT_JUDGED in results else 0
