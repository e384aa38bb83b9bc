using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Relabeling;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Monitoring.Scraping;

/// <summary>A discovered target after relabeling: kept, dropped, or invalid. Immutable.</summary>
internal sealed class ScrapeTarget
{
    private const string Scheme = "__scheme__";
    private const string MetricsPath = "__metrics_path__";
    private const string IntervalLabel = "__scrape_interval__";
    private const string TimeoutLabel = "__scrape_timeout__";
    private const string ParameterPrefix = "__param_";

    private readonly ScrapeConfig _job;
    private readonly TargetGroup _group;
    private readonly LabelSet _own;

    /// <summary>Relabels a target of a group.</summary>
    public ScrapeTarget(ScrapeConfig job, TargetGroup group, LabelSet own)
    {
        (_job, _group, _own) = (job, group, own);
        Dictionary<string, string> labels = LabelMaps.Of(Discovered);
        if (!job.TargetRelabeler.Apply(labels))
        {
            return;
        }

        string address = labels.GetValueOrDefault(TargetGroup.Address, "");
        (Interval, Timeout) = (DurationOf(IntervalLabel), DurationOf(TimeoutLabel));
        Error = address.Length == 0 ? "the target has no address"
            : address.Contains('/', StringComparison.Ordinal) ? $"\"{UrlSecrets.Hide(address)}\" is not a valid host name"
            : Interval == TimeSpan.Zero || Timeout == TimeSpan.Zero ? $"{(Interval == TimeSpan.Zero ? IntervalLabel : TimeoutLabel)} is not a positive duration"
            : Timeout > Interval ? "the scrape timeout is longer than the scrape interval"
            : null;
        if (Error is null)
        {
            labels.TryAdd("instance", address);
            AllLabels = LabelMaps.ToSet(labels.Where(label => !label.Key.StartsWith("__meta_", StringComparison.Ordinal)));
            Labels = LabelMaps.ToSet(labels.Where(label => !label.Key.StartsWith("__", StringComparison.Ordinal)));
            Url = UrlOf(labels);
            Hash = XxHash3.HashToUInt64([.. Labels.Canonical, .. Text.UTF8.GetBytes(Url)]);
        }

        TimeSpan DurationOf(string label) => PrometheusDuration.TryParse(labels.GetValueOrDefault(label), out TimeSpan duration) ? duration : TimeSpan.Zero;
    }

    /// <summary>The labels before relabeling. Built on each call, because most targets of a large discovery are dropped.</summary>
    public LabelSet Discovered => LabelMaps.WithDefaults(LabelMaps.WithDefaults(_own, _group.Labels), LabelSet.Of(
    [
        ("job", _job.Name), (Scheme, _job.Scheme), (MetricsPath, _job.MetricsPath),
        (IntervalLabel, PrometheusDuration.Format(_job.Settings.Interval)), (TimeoutLabel, PrometheusDuration.Format(_job.Settings.Timeout)),
        .. _job.Parameters.Select(parameter => (ParameterPrefix + parameter.Key, parameter.Value.FirstOrDefault(""))),
    ]));

    /// <summary>The labels after relabeling, including the reserved ones; empty unless it is kept.</summary>
    public LabelSet AllLabels { get; } = LabelSet.Empty;

    /// <summary>The labels of its series; empty unless it is kept.</summary>
    public LabelSet Labels { get; } = LabelSet.Empty;

    public bool IsKept => !AllLabels.IsEmpty;

    /// <summary>Why it cannot be scraped; null if it is kept or dropped.</summary>
    public string? Error { get; }

    public string Url { get; } = "";

    public TimeSpan Interval { get; }

    public TimeSpan Timeout { get; }

    /// <summary>The hash of its labels and its URL, which is equal on every server.</summary>
    public ulong Hash { get; }

    /// <summary>Relabels the targets of a group.</summary>
    public static ScrapeTarget[] Of(ScrapeConfig job, TargetGroup group) => [.. group.Targets.Select(own => new ScrapeTarget(job, group, own))];

    /// <summary>Returns the last scheduled time at or before a time, in Unix milliseconds.</summary>
    public long SlotAt(long timeMs)
    {
        long intervalMs = (long)Interval.TotalMilliseconds;
        return timeMs - ((timeMs + intervalMs - (long)(Hash % (ulong)intervalMs)) % intervalMs);
    }

    /// <summary>Returns the timestamp of a scrape that starts at a time. That is its scheduled time, which compresses best, unless it is late.</summary>
    public long TimestampAt(long timeMs) => timeMs - SlotAt(timeMs) <= Math.Clamp(Interval.TotalMilliseconds / 100, 10, 100) ? SlotAt(timeMs) : timeMs;

    // As Go escapes the parts of a URL.
    private static string Escape(string text, bool isPath)
    {
        var escaped = new StringBuilder();
        foreach (char octet in Text.UTF8.GetBytes(text))
        {
            _ = char.IsAsciiLetterOrDigit(octet) || (isPath ? "-_.~$&+,/:;=@" : "-_.~").Contains(octet, StringComparison.Ordinal) ? escaped.Append(octet)
                : octet == ' ' && !isPath ? escaped.Append('+')
                : escaped.Append(CultureInfo.InvariantCulture, $"%{(int)octet:X2}");
        }

        return escaped.ToString();
    }

    // A label replaces the first value of its parameter.
    private string UrlOf(Dictionary<string, string> labels)
    {
        var parameters = new SortedDictionary<string, string[]>(_job.Parameters.ToDictionary(), StringComparer.Ordinal);
        foreach ((string name, string value) in labels.Where(label => label.Key.StartsWith(ParameterPrefix, StringComparison.Ordinal)))
        {
            parameters[name[ParameterPrefix.Length..]] = [value, .. parameters.GetValueOrDefault(name[ParameterPrefix.Length..], []).Skip(1)];
        }

        string query = string.Join('&', parameters.SelectMany(one => one.Value, (one, value) => $"{Escape(one.Key, false)}={Escape(value, false)}"));
        string path = Escape(labels.GetValueOrDefault(MetricsPath, ""), isPath: true);
        string address = labels[TargetGroup.Address];
        return $"{labels.GetValueOrDefault(Scheme)}://{address}{(path is "" or ['/', ..] ? "" : "/")}{path}{(query.Length > 0 ? "?" : "")}{query}";
    }
}
