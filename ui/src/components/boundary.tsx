// A fault in one screen leaves the bar and the notice usable.
import { Component, type ReactNode } from "react";

export class Boundary extends Component<{ children: ReactNode }, { error: Error | null }> {
  override state = { error: null as Error | null };

  static getDerivedStateFromError(error: Error) {
    return { error };
  }

  override render() {
    if (!this.state.error) return this.props.children;
    return (
      <div className="title" role="alert">
        <div>
          <h1>This page failed to render.</h1>
          <p>{this.state.error.message}</p>
        </div>
        <div className="push">
          <button type="button" onClick={() => location.reload()}>
            Reload
          </button>
        </div>
      </div>
    );
  }
}
