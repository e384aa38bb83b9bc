using System.Buffers;
using System.Diagnostics;
using Tsdb.Model.Labels;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// Maps measurement, tags and field key to a label set. Tags become labels, and the metric name is <c>measurement_field</c>, or <c>measurement</c> if the field
/// is named <c>value</c>, or else <c>field</c> if the measurement is named <c>prometheus</c>. Not thread-safe.
/// </summary>
/// <remarks>
/// If the request's database becomes the <c>db</c> label, a tag of that name is renamed to <c>exported_db</c>, as Prometheus does with conflicting labels.
/// Keeping only one of the two would make series collide.
/// </remarks>
internal sealed class SeriesMapper(LineProtocolOptions options, PrefixTokens tokens)
{
    private readonly ArrayBufferWriter<byte> _text = new(256);
    private readonly ArrayBufferWriter<byte> _metricName = new(64);
    private readonly LabelSetBuilder _builder = new();
    private readonly TextRange[] _labels = new TextRange[2 * options.MaxLabels]; // name, value, name, value: ranges of _text
    private TextRange _measurement;
    private int _labelCount;
    private CacheScope _scope = CacheScope.None;

    private static ReadOnlySpan<byte> DatabaseName => "db"u8;

    private static ReadOnlySpan<byte> RenamedPrefix => "exported_"u8;

    /// <summary>Loads the prefix from the tokens and checks its tags against the limits and reserved names.</summary>
    /// <param name="text">The text the tokens count from.</param>
    /// <param name="scope">Holds the database label, if any.</param>
    /// <param name="faultAt">Where the fault is.</param>
    public LineFault Begin(ReadOnlySpan<byte> text, CacheScope scope, out int faultAt)
    {
        _scope = scope;
        _text.ResetWrittenCount();
        _measurement = Unescape(tokens.Measurement.Of(text), isMeasurement: true);
        _labelCount = 0;
        faultAt = tokens.Measurement.Start;
        if (tokens.TagCount + (scope.Database.Length > 0 ? 2 : 1) > options.MaxLabels)
        {
            return LineFault.TooManyLabels;
        }

        for (int i = 0; i < tokens.TagCount; i++)
        {
            faultAt = tokens.Keys[i].Start;
            TextRange name = Unescape(tokens.Keys[i].Of(text), isMeasurement: false);
            TextRange value = Unescape(tokens.Values[i].Of(text), isMeasurement: false);
            if (RepeatsMeasurement(name, value))
            {
                continue;
            }

            LineFault fault = CheckLabel(name, value);
            if (fault != LineFault.None)
            {
                return fault;
            }

            _labels[2 * _labelCount] = name;
            _labels[(2 * _labelCount) + 1] = value;
            _labelCount++;
        }

        if (scope.Database.Length > 0 && FindLabel(DatabaseName) is { } own)
        {
            RenameLabel(own);
        }

        return LineFault.None;
    }

    /// <summary>Checks that a field can become a series.</summary>
    /// <param name="key">The field's key as written.</param>
    public LineFault CheckField(ReadOnlySpan<byte> key)
    {
        if (key.SequenceEqual(LabelNames.MetricNameUtf8))
        {
            return LineFault.ReservedName;
        }

        BuildMetricName(key);
        return _metricName.WrittenCount > options.MaxLabelValueBytes ? LineFault.LabelValueTooLong : LineFault.None;
    }

    /// <summary>The canonical labels of a field that passed <see cref="CheckField"/>; valid until the next call.</summary>
    /// <param name="key">The field's key as written.</param>
    public ReadOnlySpan<byte> LabelsOf(ReadOnlySpan<byte> key)
    {
        BuildMetricName(key);
        _builder.Clear();
        _builder.AddTrusted(LabelNames.MetricNameUtf8, _metricName.WrittenSpan);
        ReadOnlySpan<byte> text = _text.WrittenSpan;
        for (int i = 0; i < _labelCount; i++)
        {
            _builder.AddTrusted(_labels[2 * i].Of(text), _labels[(2 * i) + 1].Of(text));
        }

        _builder.AddTrusted(DatabaseName, _scope.Database);
        bool isBuilt = _builder.TryBuildCanonical(out ReadOnlySpan<byte> canonical, out _);
        Debug.Assert(isBuilt, "duplicate tags and reserved names were already rejected");
        return canonical;
    }

    // Prometheus wrote each metric name to InfluxDB 1 as both the measurement and a tag, so exports contain both.
    private bool RepeatsMeasurement(TextRange name, TextRange value)
    {
        ReadOnlySpan<byte> text = _text.WrittenSpan;
        return name.Of(text).SequenceEqual(LabelNames.MetricNameUtf8) && value.Of(text).SequenceEqual(_measurement.Of(text));
    }

    private LineFault CheckLabel(TextRange name, TextRange value)
    {
        if (name.Length > options.MaxLabelNameBytes)
        {
            return LineFault.LabelNameTooLong;
        }

        if (value.Length > options.MaxLabelValueBytes)
        {
            return LineFault.LabelValueTooLong;
        }

        return name.Of(_text.WrittenSpan).SequenceEqual(LabelNames.MetricNameUtf8) ? LineFault.ReservedName : LineFault.None;
    }

    private int? FindLabel(ReadOnlySpan<byte> name)
    {
        for (int i = 0; i < _labelCount; i++)
        {
            if (_labels[2 * i].Of(_text.WrittenSpan).SequenceEqual(name))
            {
                return i;
            }
        }

        return null;
    }

    // Adds the prefix repeatedly until the name is unique.
    private void RenameLabel(int label)
    {
        TextRange name = _labels[2 * label];
        do
        {
            int start = _text.WrittenCount;
            _text.Write(RenamedPrefix);
            _text.Write(name.Of(_text.WrittenSpan));
            name = new TextRange(start, _text.WrittenCount - start);
        }
        while (FindLabel(name.Of(_text.WrittenSpan)) is not null);
        _labels[2 * label] = name;
    }

    private void BuildMetricName(ReadOnlySpan<byte> key)
    {
        _metricName.ResetWrittenCount();
        ReadOnlySpan<byte> measurement = _measurement.Of(_text.WrittenSpan);
        if (key.SequenceEqual("value"u8))
        {
            _metricName.Write(measurement);
            return;
        }

        if (!measurement.SequenceEqual("prometheus"u8))
        {
            _metricName.Write(measurement);
            _metricName.Write("_"u8);
        }

        Escapes.AppendUnescaped(key, isMeasurement: false, _metricName);
    }

    private TextRange Unescape(ReadOnlySpan<byte> raw, bool isMeasurement)
    {
        int start = _text.WrittenCount;
        Escapes.AppendUnescaped(raw, isMeasurement, _text);
        return new TextRange(start, _text.WrittenCount - start);
    }
}
