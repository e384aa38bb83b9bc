using Tsdb.Ingest.Writing;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Where line protocol is written: one tenant's part of an engine.</summary>
/// <param name="Appender">Resolves the float series, and appends all samples.</param>
/// <param name="TypedAppender">
/// Resolves the series of strings and wide integers; null skips strings and only rounds integers. Its handles must be valid for <paramref name="Appender"/>,
/// so that a line stays in one batch and a request waits for one commit.
/// </param>
/// <param name="Schema">Records the fields' types; null for no catalog, in which case every field owns its metric name.</param>
/// <param name="Relabeling">Changes or drops series; null for none. It is the same for all tenants.</param>
internal sealed record LineProtocolTarget(IAppender Appender, IAppender? TypedAppender = null, ISchemaCatalog? Schema = null, Relabeling? Relabeling = null)
{
    /// <summary>Creates the writer of a request's <see cref="ContextComment.Samples"/>; null to treat them as other comments.</summary>
    public Func<LineProtocolRequest, DivertedLines>? Comments { get; init; }

    /// <inheritdoc cref="WriteTarget.Scope"/>
    public DataScope? Scope { get; init; }

    /// <summary>The sources of its numbers and of its strings, for <see cref="FormerTags"/>.</summary>
    public ISeriesSource[] Stored { get; init; } = [];

    /// <summary>True to follow the catalog without adding to it, for lines that are only checked.</summary>
    public bool IsDry { get; init; }
}
