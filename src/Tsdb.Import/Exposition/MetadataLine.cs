using System.Buffers;
using System.Text;
using Tsdb.Import.Lines;
using Tsdb.Model.Metadata;

namespace Tsdb.Import.Exposition;

/// <summary>
/// Reads <c># TYPE</c>, <c># HELP</c> and <c># UNIT</c> lines, and passes each family's metadata on after its last line. Not thread-safe.
/// </summary>
internal sealed class MetadataLine(MetadataLine.Receiver receive)
{
    private static readonly (byte[] Name, MetricType Type)[] Types =
    [
        .. Enum.GetValues<MetricType>().Select(type => (Encoding.UTF8.GetBytes(type.ToString().ToLowerInvariant()), type)),
        ("untyped"u8.ToArray(), MetricType.Unknown),
    ];

    private readonly ArrayBufferWriter<byte> _family = new(64);
    private readonly ArrayBufferWriter<byte> _help = new(256);
    private readonly ArrayBufferWriter<byte> _unit = new(16);
    private readonly ArrayBufferWriter<byte> _text = new(256);

    /// <summary>Takes the metadata of a family, which is borrowed for the call.</summary>
    public delegate void Receiver(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit);

    /// <summary>The suffix of an OpenMetrics series whose value is a start time.</summary>
    public static ReadOnlySpan<byte> Created => "_created"u8;

    /// <summary>The type of the current family.</summary>
    public MetricType Type { get; private set; }

    /// <summary>The type in the last <c># TYPE</c> line of any family. Prometheus normalizes <c>le</c> and <c>quantile</c> by it.</summary>
    public MetricType LastType { get; private set; }

    /// <summary>The current family.</summary>
    public ReadOnlySpan<byte> Family => _family.WrittenSpan;

    /// <summary>Why the last line was rejected.</summary>
    public string Fault { get; private set; } = "";

    /// <summary>Starts a request.</summary>
    public void Begin()
    {
        Type = LastType = MetricType.Unknown;
        _family.ResetWrittenCount();
        _help.ResetWrittenCount();
        _unit.ResetWrittenCount();
    }

    /// <summary>Returns true if the text of an OpenMetrics series is that of a start time in the current family.</summary>
    public bool IsCreationTime(ReadOnlySpan<byte> series)
    {
        ReadOnlySpan<byte> name = series.StartsWith("{\""u8) ? series[2..] : series;
        int end = Family.Length + Created.Length;
        return Type is MetricType.Counter or MetricType.Histogram or MetricType.Summary
            && name.StartsWith(Family) && name[Family.Length..].StartsWith(Created) && (name.Length == end || name[end] is (byte)'{' or (byte)'"');
    }

    /// <summary>Reads the text after the <c>#</c>. The Prometheus text format allows any other comment.</summary>
    /// <param name="line">The line, after its first character.</param>
    /// <param name="isOpenMetrics">Whether there are units, and escaped quotes in help texts.</param>
    /// <param name="isStrict">Whether only the syntax of OpenMetrics is accepted.</param>
    public bool TryRead(scoped ref ExpositionCursor line, bool isOpenMetrics, bool isStrict)
    {
        bool isSpaced = line.TryTakeSpace();
        ReadOnlySpan<byte> keyword = line.TakeWord();
        bool isType = keyword.SequenceEqual("TYPE"u8);
        bool isHelp = keyword.SequenceEqual("HELP"u8);
        bool isUnit = isOpenMetrics && keyword.SequenceEqual("UNIT"u8);
        if (!isSpaced || !(isType || isHelp || isUnit) || (!isStrict && line.IsAtEnd))
        {
            return !isStrict || Reject("OpenMetrics does not allow comments other than # TYPE, # HELP, # UNIT and # EOF");
        }

        if (!line.TryTakeSpace() || !TryTakeFamily(ref line, out ReadOnlySpan<byte> family))
        {
            return Reject($"expected a metric name after {Encoding.UTF8.GetString(keyword)}");
        }

        bool hasText = line.TryTakeSpace();
        if (!hasText && (!line.IsAtEnd || isStrict || isType))
        {
            return Reject($"expected text after the metric name in {Encoding.UTF8.GetString(keyword)}");
        }

        SetFamily(family);
        ReadOnlySpan<byte> word = isStrict ? line.Rest : line.Rest.TrimEnd(" \t"u8);
        return isType ? TryTakeType(word) : isUnit ? TryTakeUnit(word) || !isStrict : TakeHelp(line.Rest, isOpenMetrics);
    }

    /// <summary>Passes the current family's metadata on.</summary>
    public void Flush()
    {
        if (_family.WrittenCount > 0)
        {
            receive(_family.WrittenSpan, Type, _help.WrittenSpan, _unit.WrittenSpan);
        }
    }

    private bool TryTakeFamily(scoped ref ExpositionCursor line, out ReadOnlySpan<byte> family)
    {
        if (!line.TryTakeQuoted(out family))
        {
            return line.TryTakeName(isMetric: true, out family);
        }

        family = ExpositionText.Unescape(family, hasQuotes: true, _text);
        return !family.IsEmpty;
    }

    private void SetFamily(ReadOnlySpan<byte> family)
    {
        if (!family.SequenceEqual(_family.WrittenSpan))
        {
            Flush();
            _family.ResetWrittenCount();
            _help.ResetWrittenCount();
            _unit.ResetWrittenCount();
            _family.Write(family);
            Type = MetricType.Unknown;
        }
    }

    private bool TryTakeType(ReadOnlySpan<byte> name)
    {
        foreach ((byte[] known, MetricType type) in Types)
        {
            if (name.SequenceEqual(known))
            {
                Type = LastType = type;
                return true;
            }
        }

        return Reject($"unknown metric type \"{LineResults.Excerpt(name)}\"");
    }

    private bool TryTakeUnit(ReadOnlySpan<byte> unit)
    {
        ReadOnlySpan<byte> family = _family.WrittenSpan;
        if (!unit.IsEmpty && !(family.Length > unit.Length && family.EndsWith(unit) && family[^(unit.Length + 1)] == '_'))
        {
            return Reject($"the unit {LineResults.Excerpt(unit)} is not a suffix of the metric name");
        }

        _unit.ResetWrittenCount();
        _unit.Write(unit);
        return true;
    }

    private bool TakeHelp(ReadOnlySpan<byte> raw, bool isOpenMetrics)
    {
        ReadOnlySpan<byte> help = ExpositionText.Unescape(raw, hasQuotes: isOpenMetrics, _text);
        _help.ResetWrittenCount();
        _help.Write(help);
        return true;
    }

    private bool Reject(string fault)
    {
        Fault = fault;
        return false;
    }
}
