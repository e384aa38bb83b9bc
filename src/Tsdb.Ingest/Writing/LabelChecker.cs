using Tsdb.Model.Labels;

namespace Tsdb.Ingest.Writing;

/// <summary>Validates the labels of a new series and converts them to canonical form. Not thread-safe; reused.</summary>
/// <remarks>Labels may come in any order, and one with an empty value is absent, as in Prometheus.</remarks>
/// <param name="limits">The label limits.</param>
internal sealed class LabelChecker(SeriesLimits limits)
{
    private readonly LabelSetBuilder _builder = new();
    private bool _hasMetricName;
    private byte[]? _omitted;

    /// <summary>The labels that the current request adds to each series.</summary>
    public RequestLabels Request { get; set; } = RequestLabels.None;

    /// <summary>Starts a series.</summary>
    /// <param name="omitted">The name of a label to leave out, whether the series or the request has it.</param>
    public void Begin(byte[]? omitted = null)
    {
        _omitted = omitted;
        _builder.Clear();
        _hasMetricName = false;
    }

    /// <summary>Validates and adds a label, unless the request overrides it.</summary>
    public SeriesFault Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        Request.Utf8.Length == 0 || Request.Keeps(ref name, value) ? Take(name, value) : SeriesFault.None;

    /// <summary>Ends the series.</summary>
    /// <param name="canonical">Its labels, valid until the next call.</param>
    public SeriesFault Finish(out ReadOnlySpan<byte> canonical)
    {
        canonical = default;
        foreach ((byte[] name, byte[] value) in Request.Utf8)
        {
            if (Take(name, value) is not SeriesFault.None and var fault)
            {
                return fault;
            }
        }

        if (!_hasMetricName)
        {
            return SeriesFault.MissingMetricName;
        }

        return _builder.TryBuildCanonical(out canonical, out _) ? SeriesFault.None : SeriesFault.DuplicateLabel;
    }

    private SeriesFault Take(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (_omitted is not null && name.SequenceEqual(_omitted))
        {
            return SeriesFault.None;
        }

        if (name.IsEmpty)
        {
            return SeriesFault.EmptyLabelName;
        }

        if (name.Length > limits.MaxLabelNameBytes)
        {
            return SeriesFault.LabelNameTooLong;
        }

        if (value.Length > limits.MaxLabelValueBytes)
        {
            return SeriesFault.LabelValueTooLong;
        }

        if (!CanonicalLabels.IsValidText(name) || !CanonicalLabels.IsValidText(value))
        {
            return SeriesFault.InvalidUtf8;
        }

        _hasMetricName |= !value.IsEmpty && name.SequenceEqual(LabelNames.MetricNameUtf8);
        _builder.AddTrusted(name, value);
        return _builder.Count > limits.MaxLabels ? SeriesFault.TooManyLabels : SeriesFault.None;
    }
}
