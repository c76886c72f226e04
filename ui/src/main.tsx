import { createRoot } from "react-dom/client";
import { App } from "./app";
import { timesAreUtc } from "./data/settings";
import { showInUtc } from "./text/time";
import "./styles/main.css";

showInUtc(timesAreUtc());
const place = document.getElementById("app");
if (place) createRoot(place).render(<App />);
