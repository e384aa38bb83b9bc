using System.Text;
using Tsdb.Import.Lines;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Importing;

/// <summary>The parameters of an import request.</summary>
public sealed record ImportRequest
{
    /// <summary>The body's format.</summary>
    public required ImportFormat Format { get; init; }

    /// <summary>
    /// The CSV column mapping: a comma-separated list of <c>COLUMN:time:FORMAT</c>, <c>COLUMN:label:NAME</c> and <c>COLUMN:metric:NAME</c>, where COLUMN is a
    /// 1-based number or a header name. Null if the header names the labels, <c>__value__</c> and <c>__timestamp__</c>.
    /// </summary>
    public string? Columns { get; init; }

    /// <summary>
    /// The unit of numeric timestamps. Default null: the unit in which the first one is a date from 2000 to 2099, or else the unit that the format specifies.
    /// </summary>
    public LineProtocolPrecision? Precision { get; init; }

    /// <summary>The encoding of a body without a byte order mark. Default null: UTF-8.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>How comma-separated values are written. Default: determined from the body.</summary>
    public CsvOptions Csv { get; init; } = new();

    /// <summary>The timestamp for samples without one, in Unix milliseconds. Default 0: the time of the call.</summary>
    public long TimestampMs { get; init; }

    /// <summary>Labels added to every series, overriding labels of the same name. Default none.</summary>
    public IReadOnlyList<Label> ExtraLabels { get; init; } = [];

    /// <summary>The rule for a sample with the series and time of another; null, the default, to overwrite.</summary>
    /// <remarks>Without it, the points of annotated CSV follow the rule of their table.</remarks>
    public TsdbDuplicates? Duplicates { get; init => field = RuleChoice.Checked(value, nameof(value)); }

    /// <summary>Whether <see cref="Duplicates"/> is <see cref="TsdbDuplicates.Keep"/>. Default false.</summary>
    public bool KeepsDuplicates
    {
        get => Duplicates == TsdbDuplicates.Keep;
        init => Duplicates = value ? TsdbDuplicates.Keep : KeepsDuplicates ? null : Duplicates;
    }

    /// <summary>The durability to wait for. Default <see cref="Model.Writing.Durability.Always"/>.</summary>
    public Durability Durability { get; init; }

    /// <summary>The maximum decompressed body size in bytes; at least 1. Default 1 GiB, since bodies are streamed.</summary>
    public long MaxBodyBytes { get; init; } = 1L << 30;

    /// <summary>The setting that changes <see cref="MaxBodyBytes"/>, for the error that names it.</summary>
    internal string MaxBodySetting { get; init; } = nameof(MaxBodyBytes);

    /// <summary>The fallback unit if detection fails on the first timestamp. Carries the unit of a file over to its later parts.</summary>
    internal LineProtocolPrecision? DefaultPrecision { get; init; }

    /// <summary>The database; null or empty for none.</summary>
    internal string? Database { get; init; }

    /// <summary>The retention policy; null or empty for the default one.</summary>
    internal string? RetentionPolicy { get; init; }

    /// <summary>That database and policy, for samples; null to keep the labels of the series.</summary>
    internal ResolvedDatabase? Resolved { get; init; }

    /// <summary>Takes the place of <see cref="ExtraLabels"/> and <see cref="Resolved"/> if the caller has combined them.</summary>
    internal RequestLabels? Labels { get; init; }

    /// <summary>Resolves the databases of typed points; null if the target has none, so that the label <c>db</c> is a tag.</summary>
    internal DatabaseResolver? Databases { get; init; }

    /// <summary>Whether the body is annotated CSV without <see cref="Columns"/>, whose rows all go to <see cref="Points"/>.</summary>
    internal bool IsAnnotated { get; init; }

    /// <summary>Receives typed values as line protocol; null if they cannot be stored.</summary>
    internal DivertedLines? Points { get; init; }

    /// <summary>Receives the schema of an export; null if it cannot be stored.</summary>
    internal ImportedSchema? Schema { get; init; }

    /// <summary>Called with the bytes by which a buffer is about to grow; throws to reject the request. Null: no budget.</summary>
    internal Action<long>? ReserveMemory { get; init; }

    /// <summary>Whether OpenMetrics was recognized rather than declared, so that the syntax of the text format is accepted too.</summary>
    internal bool IsLenient { get; init; }
}
