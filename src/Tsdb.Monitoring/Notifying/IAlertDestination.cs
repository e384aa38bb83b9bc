namespace Tsdb.Monitoring.Notifying;

/// <summary>What the metrics report of an Alertmanager or a webhook. Safe for concurrent use.</summary>
internal interface IAlertDestination
{
    /// <summary>Identifies it, without secrets.</summary>
    string Name { get; }

    /// <summary>The alerts in all requests.</summary>
    long Sent { get; }

    /// <summary>The alerts in failed requests.</summary>
    long Errors { get; }

    /// <summary>The alerts in its longest queue.</summary>
    int Queued { get; }
}
