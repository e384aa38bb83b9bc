using System.Runtime.CompilerServices;
using Tsdb.Embedded.Forwarding;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Threads;
using Tsdb.Tables.Values;

namespace Tsdb.Embedded;

/// <summary>A measurement of an open database, as an import sees it.</summary>
/// <param name="open">The tenant's data.</param>
/// <param name="database">The name of its database; null for none.</param>
/// <param name="policy">That of its retention policy; null for the default.</param>
/// <param name="measurement">Its name.</param>
internal sealed class ImportedTable(OpenDatabase open, string? database, string? policy, string measurement) : IStoredTable
{
    private static readonly ConditionalWeakTable<TenantStore, SemaphoreSlim> Saving = [];

    private readonly ResolvedDatabase _resolved = open.Databases.Resolve(database, DatabaseRoute.Tables);
    private readonly string _name = string.IsNullOrEmpty(database) ? SchemaNames.DefaultDatabase : database;
    private LineChecker? _checker;

    /// <summary>The name of its database, also of the default one.</summary>
    public string Database => _name;

    public string Measurement => measurement;

    /// <inheritdoc/>
    public bool MayRead { get; init; } = true;

    /// <summary>False to follow an existing mapping without adding to it.</summary>
    public bool MayChangeMapping { get; init; } = true;

    /// <summary>True if the directory forwards its data when its own program runs, although it was opened without that.</summary>
    public bool IsForwardedLater { get; init; }

    /// <summary>Receives the time range and the condition on tags before rows are deleted.</summary>
    public Action<TimeRange, string>? OnDelete { get; init; }

    /// <summary>Returns the stored mapping; null if there is none.</summary>
    public string? ReadMapping() => FindMapping(ReadSchemas()).Entry?.Json;

    /// <summary>Returns the table's own rule for equal keys; null if it has none.</summary>
    public TsdbDuplicates? ReadRule() => FindRule(ReadSchemas())?.Rule;

    /// <summary>Returns the source of the table's posts. Devices that posted before 0.8.0 were never refused, and cannot answer now.</summary>
    /// <remarks>A token with a scope saves no mapping, so nothing shows since when its device has posted.</remarks>
    public RowSource ReadSourceOfPosts() => ReadSchemas() is var all && FindRule(all) is null
        && (FindMapping(all).Entry is not null || open.Data.Scope is not null) ? RowSource.EarlierPosts : RowSource.Files;

    /// <summary>Sets the table's own rule durably, or removes it. The table need not have rows yet.</summary>
    public async Task SaveRuleAsync(TsdbDuplicates? rule, CancellationToken cancellationToken)
    {
        await DeclareAsync(cancellationToken).ConfigureAwait(false);
        IEnumerable<string> labels = _resolved.ReadLabels.Append(_resolved.Label).Distinct();
        await open.Data.Schema.ChangeAsync([.. labels.Select(label => new SchemaChange(label, new DuplicatesEntry(measurement, rule)))], cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<RowCheck?> CheckAsync(ReadOnlyMemory<byte> lines, TableRequest request, CancellationToken cancellationToken)
    {
        await open.Data.Schema.BeginWriteAsync(cancellationToken).ConfigureAwait(false);
        LineProtocolRequest write = PointBuffer.RequestFor(request.Import, request.Rules, _resolved) with { ExtraTags = request.ExtraTags };
        RowOutcome outcome = (_checker ??= new LineChecker(open)).Check(lines.Span, write).Outcome;
        DatabaseSchema schema = open.Data.Schema.ReadCached(_resolved.Label);
        TsdbDuplicates rule = request.Rules.In(schema.Duplicates.GetValueOrDefault(measurement)?.Rule);
        WriteError[] errors = [.. outcome.Refusals.Select(row => new WriteError(row.Line, row.Key, row.Cause))];
        return new RowCheck(RuleChoice.NameOf(rule), outcome.RefusedRows, MayRead ? outcome.DifferentValues : 0, errors) { DatabaseHasRules = schema.HasRules };
    }

    /// <inheritdoc/>
    public async Task<StoredColumns> ReadColumnsAsync(CancellationToken cancellationToken)
    {
        await open.TryLearnTagsAsync(cancellationToken).ConfigureAwait(false);
        (string Label, DatabaseSchema Schema)[] all = ReadSchemas();
        IEnumerable<string> tags =
            from own in all
            from tag in own.Schema.TagsOf(measurement)
            select tag.Label == own.Schema.DatabaseTags.GetValueOrDefault(measurement)?.Label ? SchemaNames.DatabaseLabel : tag.Label;
        IEnumerable<(string Name, FieldType Type)> fields =
            from own in all
            from field in own.Schema.FieldsOf(measurement).Values
            from type in field.Types
            select (field.Name, type);
        LabelSet ofScope = open.Data.Scope?.Labels ?? LabelSet.Empty;
        HashSet<string> tagNames = [.. tags, .. ofScope.Select(label => label.Name)];
        return new StoredColumns(tagNames, fields.Distinct().ToLookup(field => field.Name, field => field.Type), FindMapping(all).Entry?.Json)
        {
            ScopeTags = ofScope,
        };
    }

    /// <inheritdoc/>
    public async Task<bool> TrySaveMappingAsync(string? expectedJson, string? json, CancellationToken cancellationToken)
    {
        SemaphoreSlim saving = Saving.GetOrAdd(open.Tenant, _ => new SemaphoreSlim(1));
        await saving.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            (string Label, DatabaseSchema Schema)[] all = ReadSchemas();
            (string label, MappingEntry? present) = FindMapping(all);
            if (present?.Json != expectedJson)
            {
                return false;
            }

            // A mapping applies to all writers of the table. The time zone of one site's file must not decide the times of another's.
            if (open.Data.Scope is not null || (present is not null && !MayChangeMapping))
            {
                return true;
            }

            await DeclareAsync(cancellationToken).ConfigureAwait(false);
            var change = new SchemaChange(label, new MappingEntry(measurement, json ?? ""), IsRemoval: json is null);
            SchemaChange[] firstSaving = present is null && FindRule(all) is null ? [new(label, new DuplicatesEntry(measurement, Rule: null))] : [];
            await open.Data.Schema.ChangeAsync([.. firstSaving, change], cancellationToken).ConfigureAwait(false);
            return true;
        }
        finally
        {
            saving.Release();
        }
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredRow> SelectAsync(string query, CancellationToken cancellationToken) =>
        Select(query, cancellationToken).ToAsyncEnumerable();

    /// <inheritdoc/>
    /// <exception cref="MalformedMessageException">The deletion could not be exact, or the rows are forwarded.</exception>
    public async Task DeleteAsync(RowSelection rows, CancellationToken cancellationToken)
    {
        StoredColumns stored = await ReadColumnsAsync(cancellationToken).ConfigureAwait(false);

        // A tag that the table lacks is absent from all its rows.
        if (stored.Fields.Count > 0 && rows.Tags.All(tag => stored.Tags.Contains(tag.Key) || tag.Value?.Contains("") != false))
        {
            RowSelection known = rows with { Tags = rows.Tags.Where(tag => stored.Tags.Contains(tag.Key)).ToDictionary() };
            await DeleteAsync(string.Join(" AND ", known.TagConditions(stored.Tags)), rows.Range, cancellationToken).ConfigureAwait(false);
        }

        // A field would hide the tag that takes its place.
        if (rows.Tags.Keys.Where(stored.Fields.Contains).ToArray() is [_, ..] names)
        {
            await DedicatedThread.RunAsync(() => open.InfluxQL.ForgetEmptyFields(_name, measurement, names, cancellationToken)).ConfigureAwait(false);
        }
    }

    private async Task DeleteAsync(string condition, TimeRange range, CancellationToken cancellationToken)
    {
        string text = $"DELETE FROM {LineSyntax.Quote(measurement)}{(condition is "" ? "" : " WHERE ")}{condition}";
        try
        {
            var statement = (DeleteStatement)open.InfluxQL.Parse(text, values: null).Statements[0];
            if (open.InfluxQL.SelectorsAsRead(statement, range, _name, policy, cancellationToken) is [_, ..] selectors)
            {
                ThrowIfForwarded(selectors, range, cancellationToken);
                OnDelete?.Invoke(range, condition);
                await open.DeleteAsync(selectors, range, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (StatementException error)
        {
            throw new MalformedMessageException($"The stored rows cannot be replaced: {error.Message}.");
        }
    }

    // Deletions are not forwarded, so the central server would have the old rows beside the new ones.
    private void ThrowIfForwarded(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, CancellationToken cancellationToken)
    {
        ForwardedData? forwarded = open.Forwarder?.Data;
        if (forwarded is null && !IsForwardedLater)
        {
            return;
        }

        IEnumerable<FirstSample> deleted =
            selectors.SelectMany(matchers => FirstSample.In([open.Tenant.Series, open.Tenant.TypedSeries], matchers, range, cancellationToken));
        if (deleted.Any(sample => forwarded?.Includes(sample.Series.Canonical) != false))
        {
            string ifStopped = forwarded is null ? $" If this directory does not forward any more, delete its file {ForwardFile.Name}." : "";
            throw new MalformedMessageException(
                "The stored rows cannot be replaced, because they are forwarded to a central server, which would keep them. To correct only values, import " +
                "the file without replacing. Otherwise delete the rows both here and at the central server, as with DELETE FROM " +
                $"{LineSyntax.Quote(measurement)} WHERE a time range and, there, this site's labels; then import the file.{ifStopped}");
        }
    }

    // A database that has entries but no policy would count as one of an earlier release.
    private async Task DeclareAsync(CancellationToken cancellationToken)
    {
        await open.Data.Schema.BeginWriteAsync(cancellationToken).ConfigureAwait(false);
        _resolved.DeclareFirstPolicy(open.Data.Schema);
        await open.Data.Schema.SaveAsync(cancellationToken).ConfigureAwait(false);
    }

    private DuplicatesEntry? FindRule((string Label, DatabaseSchema Schema)[] schemas) =>
        schemas.Select(own => own.Schema.Duplicates.GetValueOrDefault(measurement)).FirstOrDefault(entry => entry is not null);

    // Unless the directory is unified, the default database has two schemas, with and without its label.
    private (string Label, DatabaseSchema Schema)[] ReadSchemas() =>
        [.. _resolved.ReadLabels.DefaultIfEmpty(_resolved.Label).Select(label => (label, open.Data.Schema.ReadForImport(label)))];

    private (string Label, MappingEntry? Entry) FindMapping((string Label, DatabaseSchema Schema)[] schemas) =>
        schemas.Select(own => (own.Label, Entry: own.Schema.Mappings.GetValueOrDefault(measurement)))
            .FirstOrDefault(found => found.Entry is not null, (_resolved.Label, null));

    private IEnumerable<StoredRow> Select(string query, CancellationToken cancellationToken)
    {
        var parameters = new InfluxQueryParameters
        {
            Database = _name,
            RetentionPolicy = policy,
            Timeout = open.Options.Query.Timeout,
        };
        using IEnumerator<ResultPart> parts = Guarded(() => open.InfluxQL.Stream(open.InfluxQL.Parse(query, values: null), parameters, cancellationToken))
            .GetEnumerator();
        while (Guarded(parts.MoveNext))
        {
            InfluxStatementResult result = parts.Current.Result;
            if (result.Exception is { } error && !UnreadableTableException.MeansEmpty(error.ErrorCode))
            {
                throw new UnreadableTableException(error.Message);
            }

            foreach (InfluxSeries series in result.Series)
            {
                for (int row = 0; row < series.RowCount; row++)
                {
                    yield return new StoredRow(series.Tags, series.TimesNs[row]);
                }
            }
        }

        static T Guarded<T>(Func<T> step)
        {
            try
            {
                return step();
            }
            catch (TsdbException error)
            {
                throw new UnreadableTableException(error.Message);
            }
        }
    }
}
