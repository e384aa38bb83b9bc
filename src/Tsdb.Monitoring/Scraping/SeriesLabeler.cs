using System.Text;
using Tsdb.Import.Exposition;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Relabeling;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Monitoring.Scraping;

/// <summary>Turns the text of a scraped series into its stored labels: with the target's, relabeled, and within the job's limits. Not thread-safe.</summary>
internal sealed class SeriesLabeler : ILabelReceiver
{
    private readonly ScrapeConfig _job;
    private readonly Label[] _target;
    private readonly SeriesLabels _parser;
    private readonly Dictionary<string, string> _labels = [];
    private readonly List<string> _invalidNames = []; // empty or repeated; as in Prometheus, an error only if such a label would be stored

    public SeriesLabeler(ScrapeConfig job, LabelSet target) => (_job, _target, _parser) = (job, [.. target], new SeriesLabels(this));

    /// <summary>Returns the labels as they were scraped, including empty ones. Valid until the next call.</summary>
    /// <exception cref="FormatException">The text is invalid.</exception>
    public Dictionary<string, string> Parse(ReadOnlySpan<byte> text, bool isStrict, MetricType type)
    {
        Read(text, isStrict, type);
        CheckNames();
        return _labels;
    }

    /// <summary>Returns the stored labels; null if relabeling drops the series.</summary>
    /// <exception cref="FormatException">The text or the result is invalid.</exception>
    /// <exception cref="ScrapeException">The labels exceed a limit.</exception>
    public LabelSet? LabelsOf(ReadOnlySpan<byte> text, bool isStrict, MetricType type)
    {
        Read(text, isStrict, type);
        AddTargetLabels();
        foreach ((string name, _) in _labels.Where(label => label.Value.Length == 0))
        {
            _labels.Remove(name);
        }

        if (!_job.MetricRelabeler.Apply(_labels) || _labels.Count == 0)
        {
            return null;
        }

        CheckNames();
        Check(_labels.GetValueOrDefault(LabelNames.MetricName) ?? throw new FormatException("the series has no metric name after relabeling"));
        return LabelMaps.ToSet(_labels);
    }

    void ILabelReceiver.BeginLabels()
    {
        _labels.Clear();
        _invalidNames.Clear();
    }

    SeriesFault ILabelReceiver.AddLabel(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (!CanonicalLabels.IsValidText(name) || !CanonicalLabels.IsValidText(value))
        {
            return SeriesFault.InvalidUtf8;
        }

        string key = Text.UTF8.GetString(name);
        if (!_labels.TryAdd(key, Text.UTF8.GetString(value)) || name.IsEmpty)
        {
            _invalidNames.Add(key);
            _labels[key] = value.IsEmpty ? "" : _labels[key];
        }

        return SeriesFault.None;
    }

    string ILabelReceiver.Reason(SeriesFault fault) => "a label is not valid UTF-8";

    /// <summary>Appends a name or a value in quotes, as the text format has it.</summary>
    public static StringBuilder AppendQuoted(StringBuilder series, string text) =>
        series.Append('"').Append(text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)).Append('"');

    private static bool IsLegacyName(string name, bool isMetric) =>
        !char.IsAsciiDigit(name[0]) && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_' || (isMetric && letter == ':'));

    private void Read(ReadOnlySpan<byte> text, bool isStrict, MetricType type)
    {
        string? fault = !_parser.TryRead(text, isStrict, type) ? _parser.Fault
            : _labels.GetValueOrDefault(LabelNames.MetricName, "").Length == 0 ? "the series has no metric name"
            : null;
        if (fault is not null)
        {
            throw new FormatException(fault);
        }
    }

    private void CheckNames()
    {
        foreach (string name in _invalidNames)
        {
            if (_labels.GetValueOrDefault(name, "").Length > 0)
            {
                throw new FormatException(name.Length == 0 ? "a label name is empty" : "a label name occurs twice");
            }
        }
    }

    // Shorter names are renamed first, as in Prometheus.
    private void AddTargetLabels()
    {
        List<Label>? displaced = null;
        foreach (Label label in _target)
        {
            if (!_labels.TryAdd(label.Name, label.Value) && !_job.HonorsLabels)
            {
                (displaced ??= []).Add(label with { Value = _labels[label.Name] });
                _labels[label.Name] = label.Value;
            }
        }

        foreach (Label label in displaced?.Where(label => label.Value.Length > 0).OrderBy(label => label.Name.Length) ?? Enumerable.Empty<Label>())
        {
            string name = label.Name;
            while (_labels.GetValueOrDefault(name, "").Length > 0)
            {
                name = "exported_" + name;
            }

            _labels[name] = label.Value;
        }
    }

    private void Check(string metric)
    {
        ScrapeSettings settings = _job.Settings;
        if (settings.HasLegacyNames && !(IsLegacyName(metric, isMetric: true) && _labels.Keys.All(name => IsLegacyName(name, isMetric: false))))
        {
            throw new FormatException("a metric or label name is not valid under metric_name_validation_scheme legacy");
        }

        CheckLimit(_labels.Count, "labels", settings.LabelLimit, "label_limit");
        foreach ((string name, string value) in _labels)
        {
            CheckLimit(Text.UTF8.GetByteCount(name), "bytes in a label name", settings.LabelNameLengthLimit, "label_name_length_limit");
            CheckLimit(Text.UTF8.GetByteCount(value), "bytes in a label value", settings.LabelValueLengthLimit, "label_value_length_limit");
        }

        void CheckLimit(int count, string what, long limit, string key)
        {
            if (limit > 0 && count > limit)
            {
                string series = metric[..Math.Min(metric.Length, 200)];
                throw new ScrapeException($"{key} of {limit} exceeded: a series of {series} has {count} {what}", "label_limit");
            }
        }
    }
}
