using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Operations;

/// <summary>Reads the records that match a filter, with the queries of any <see cref="ITsdb"/>.</summary>
internal sealed class FilteredRecords<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>
{
    private readonly ITsdb _db;
    private readonly string? _database;
    private readonly bool _isLatest;
    private readonly Action<string>? _onWarning;
    private readonly CancellationToken _stop;
    private readonly RecordSelection _selection;
    private readonly IAsyncEnumerable<T> _plain; // created at once, so that an invalid type fails the call and not its enumeration

    /// <param name="db">The database.</param>
    /// <param name="filter">The filter; null for all records.</param>
    /// <param name="isLatest">True for only the newest record.</param>
    /// <param name="onWarning">The caller's handler of warnings and hints.</param>
    /// <param name="stop">Cancels the queries.</param>
    public FilteredRecords(ITsdb db, TsdbFilter? filter, bool isLatest, Action<string>? onWarning, CancellationToken stop)
    {
        (_db, _database, _isLatest, _onWarning, _stop) = (db, filter?.Database, isLatest, onWarning, stop);
        _selection = new RecordSelection(typeof(T), filter ?? new TsdbFilter());
        _plain = Query(_selection);
    }

    /// <summary>Streams the records. A database that does not exist yet has none.</summary>
    public async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for ((RecordSelection selection, IAsyncEnumerable<T> query) = (_selection, _plain); ; query = Query(selection))
        {
            IAsyncEnumerator<T> records = query.GetAsyncEnumerator(cancellationToken);
            await using (records.ConfigureAwait(false))
            {
                bool hasRecord;
                try
                {
                    hasRecord = await records.MoveNextAsync().ConfigureAwait(false);
                    if (!hasRecord && await CoverFormerFieldAsync(selection, cancellationToken).ConfigureAwait(false) is { } wider)
                    {
                        selection = wider;
                        continue;
                    }
                }
                catch (TsdbRecordException error) when (selection.Covering(error.Warning) is { } wider)
                {
                    selection = wider; // such warnings come from the plan, and so precede the first row
                    continue;
                }
                catch (TsdbRecordException error) when (selection.NeedsEachType(error.Warning))
                {
                    selection = selection.WithEachType(await ShowFieldsAsync(cancellationToken).ConfigureAwait(false));
                    continue;
                }
                catch (TsdbException error) when (error.ErrorCode == TsdbErrorCode.DatabaseNotFound)
                {
                    hasRecord = false;
                }

                for (; hasRecord; hasRecord = await records.MoveNextAsync().ConfigureAwait(false))
                {
                    yield return records.Current;
                }

                yield break;
            }
        }
    }

    /// <summary>Returns the last record. The result is read to its end, because a warning may follow the row.</summary>
    public async Task<T?> LastAsync(CancellationToken cancellationToken)
    {
        T? last = default; // LastOrDefaultAsync would resume on the caller's context
        await foreach (T record in ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            last = record;
        }

        return last;
    }

    private async Task<RecordSelection?> CoverFormerFieldAsync(RecordSelection selection, CancellationToken cancellationToken)
    {
        if (!selection.TypedTags.Any())
        {
            return null;
        }

        TsdbTableResult fields = await ShowFieldsAsync(cancellationToken).ConfigureAwait(false);
        return selection.TypedTags.Intersect(fields.Tables.SelectMany(table => table.Rows).Select(row => $"{row[0]}"))
            .Select(name => selection.Covering(ColumnWarnings.FieldAndTag(name))).FirstOrDefault(wider => wider is not null);
    }

    private Task<TsdbTableResult> ShowFieldsAsync(CancellationToken cancellationToken) =>
        _db.QueryInfluxQLAsync(_selection.ShowFields, null, _database, cancellationToken);

    private IAsyncEnumerable<T> Query(RecordSelection selection)
    {
        Action<string>? onWarning = _onWarning is null ? null : Deliver;
        return _db is IPlainSelector selector && selection.AsPlain(_isLatest) is { } plain
            ? selector.SelectAsync<T>(plain, _database, onWarning, _stop)
            : _db.QueryRecordsAsync<T>(selection.Select + (_isLatest ? " ORDER BY time DESC LIMIT 1" : ""), selection.Parameters, _database, onWarning, _stop);

        void Deliver(string warning)
        {
            bool canBeAvoided = selection.Covering(warning) is not null || selection.NeedsEachType(warning);
            _onWarning!(canBeAvoided ? throw new TsdbRecordException(warning) { Warning = warning } : warning);
        }
    }
}
