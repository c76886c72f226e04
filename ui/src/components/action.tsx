// What a form or a button sends to the monitor: once, however often it is pressed meanwhile.
import { type ComponentProps, type MouseEvent, type SyntheticEvent, useRef, useState } from "react";

export interface Action {
  /** For the `onSubmit` of a form. */
  start: (event: SyntheticEvent) => void;
  isRunning: boolean;
  /** Why the last attempt failed. */
  problem: Error | undefined;
}

/** For a text field. `required` alone accepts spaces. */
export const NOT_BLANK = { required: true, pattern: ".*\\S.*", title: "Enter some text." };

/** `work` gets the fields of the form, and fails with an error whose message is for the user. */
export function useAction(work: (fields: FormData) => Promise<unknown>): Action {
  // The state changes only with the next rendering, and a second event may come before that.
  const running = useRef(false);
  const [isRunning, setRunning] = useState(false);
  const [problem, setProblem] = useState<Error>();
  const start = async (event: SyntheticEvent) => {
    event.preventDefault();
    if (running.current) return;
    const { currentTarget: source } = event;
    running.current = true;
    setRunning(true);
    setProblem(undefined);
    await work(source instanceof HTMLFormElement ? new FormData(source) : new FormData()).catch(setProblem);
    running.current = false;
    setRunning(false);
  };
  return { start, isRunning, problem };
}

interface Props extends Omit<ComponentProps<"button">, "onClick"> {
  action: Action;
  /** "submit": the button is in a form that starts the action. */
  type: "button" | "submit";
}

/** It is not `disabled` while it waits, because it would lose the focus. */
export function ActionButton({ action, type, "aria-disabled": isBlocked, ...rest }: Props) {
  const click = (event: MouseEvent) => {
    // The monitor often answers between the two clicks of a double-click.
    if (event.detail > 1 || isBlocked) event.preventDefault();
    else if (type === "button") action.start(event);
  };
  return <button {...rest} type={type} aria-disabled={action.isRunning || isBlocked} onClick={click} />;
}
