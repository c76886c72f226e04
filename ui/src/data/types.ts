// The answers of the API, under short names. dev/types.mjs generates the contract's types.
import type { components } from "../../generated/api";

type Schemas = components["schemas"];

export type Severity = Schemas["Severity"];
export type ClusterSummary = Schemas["ClusterSummary"];
export type Configuration = Schemas["Configuration"];
export type Verdict = Schemas["Verdict"];
export type Members = Schemas["Members"];
export type Member = Schemas["Member"];
export type Leader = Schemas["Leader"];
export type Losses = Schemas["Losses"];
export type Peers = Schemas["Peers"];
export type Peer = Schemas["Peer"];
export type WhatIf = Schemas["WhatIf"];
export type CurrentMetrics = Schemas["CurrentMetrics"];
export type ExceededLimit = Schemas["ExceededLimit"];
export type MetricLimit = Schemas["MetricLimit"];
export type MetricHistory = Schemas["MetricHistory"];
export type Delivery = Schemas["Delivery"];
export type Channels = Schemas["Channels"];
export type Channel = Schemas["Channel"];
export type Trial = Schemas["Trial"];
export type Silences = Schemas["Silences"];
export type Silence = Schemas["Silence"];
export type SilencePreview = Schemas["SilencePreview"];
export type AlertHistory = Schemas["AlertHistory"];
export type Rules = Schemas["Rules"];
export type Rule = Schemas["Rule"];
export type Events = Schemas["Events"];
export type Event = Schemas["Event"];
export type Benchmarks = Schemas["Benchmarks"];
export type BenchmarkSummary = Schemas["BenchmarkSummary"];
export type Keys = Schemas["Keys"];
export type Key = Schemas["Key"];
export type Me = Schemas["Me"];
export type AuditEntry = Schemas["AuditEntry"];
export type Health = Schemas["Health"];
export type Monitors = Schemas["Monitors"];
export type Monitor = Schemas["Monitor"];
export type HistoryStatus = Schemas["HistoryStatus"];

export type Headline = Schemas["Headline"];
export type ClusterStatus = Schemas["ClusterStatus"];
export type Advice = NonNullable<ClusterStatus["next"]>;
// Alerts in the history of an older version do not have these fields.
type NewInAlerts = "next" | "incident_id" | "metric" | "metric_threshold" | "unit" | "maintenance_id";
/** What only the list of a cluster's alerts has. */
type Listed = Pick<
  Schemas["ListedAlert"],
  "acknowledgement" | "muted_by" | "notified" | "not_notified" | "folded_into" | "problem_ended_at" | "rank"
>;
export type Alert = Omit<Schemas["Alert"], NewInAlerts> & {
  next?: Advice | null;
  incident_id?: string | null;
  /** Its values in the history show what the rule measures. */
  metric?: string | null;
  /** The threshold in the unit of the metric. */
  metric_threshold?: number | null;
  unit?: Rule["unit"];
  /** The planned work that expects it. */
  maintenance_id?: string | null;
} & Partial<Listed>;
export type AlertStory = Omit<Schemas["AlertStory"], "alert"> & { alert: Alert };
export interface Alerts extends Omit<Schemas["Alerts"], "alerts"> {
  alerts: Alert[];
}

export type Incident = Schemas["Incident"];
export type Incidents = Schemas["Incidents"];
export type IncidentStory = Omit<Schemas["IncidentStory"], "alerts"> & { alerts: Alert[] };
export type IncidentEvidence = Schemas["IncidentEvidence"];
export type IncidentOutage = Schemas["IncidentOutage"];
export type IncidentChart = Schemas["IncidentChart"];
export type IncidentFact = Schemas["IncidentFact"];

// The kinds and actions grow with the monitor, so they are texts here.
export type RepairStep = Omit<Schemas["RepairStep"], "action"> & { action: string };
export type Repair = Omit<Schemas["Repair"], "kind" | "steps"> & { kind: string; steps: RepairStep[] };
export type ClusterRepairs = Schemas["Repairs"]["clusters"][number];
export interface Repairs {
  clusters: ClusterRepairs[];
  repairs: Repair[];
}
export type Maintenance = Schemas["Maintenance"];
export type MaintenancePlan = Schemas["MaintenancePlan"];
export type MaintainedMember = Schemas["MaintainedMember"];
export type Backups = Schemas["Backups"];
export type ChangeLog = Schemas["ChangeLog"];
export type Deletions = Schemas["Deletions"];
export type BackupRecord = Schemas["BackupRecord"];
export type ExplainedProblem = Schemas["ExplainedProblem"];
export type Explanation = Schemas["Explanation"];
export type ExplainedFinding = Schemas["ExplainedFinding"];
export type ExplainedLog = Schemas["ExplainedLog"];
export type LogFinding = Schemas["LogFinding"];
export type StartFinding = Schemas["StartFinding"];
export type Forecast = Schemas["Forecast"];

/** What the monitor has measured. */
export type PrefixHistory = Schemas["KeyUsage"];
/** What etcd has now. */
export type Prefixes = Schemas["KeyPrefixes"];

export type WriteHistory = Schemas["WriteHistory"];
export type WriteGroup = Schemas["WriteGroup"];
export type WriteRates = Schemas["WriteRates"];

export type UnusualValue = Schemas["AnomalyMark"];
export type WatchedSeries = Schemas["WatchedSeries"];
export type Anomalies = Schemas["Anomalies"];
