namespace Tsdb.Monitoring.Silences;

/// <summary>The states of a silence, in the order in which the API lists them.</summary>
internal enum SilenceState
{
    Active,
    Pending,
    Expired,
}
