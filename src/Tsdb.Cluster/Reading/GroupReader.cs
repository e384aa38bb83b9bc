using Google.Protobuf;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Query;
using Tsdb.Query.Distributed;
using Tsdb.Storage;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Postings;

namespace Tsdb.Cluster.Reading;

/// <summary>Serves the reads of coordinators from this node's data. Safe for concurrent use.</summary>
/// <param name="context">This member.</param>
internal sealed class GroupReader(GroupContext context)
{
    private const string Moving = "Some of its virtual shards are being moved.";

    private readonly HeldReadPoints _points = new();

    /// <summary>Sends the parts of the response. A failure is its last part.</summary>
    public async Task ReadAsync(ShardRead request, Func<ShardReadPart, Task> send, CancellationToken cancellationToken)
    {
        try
        {
            await context.Storage.RunAsync((storage, stop) => ReadAsync(storage, request, send, stop), cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException error)
        {
            ShardFailure failure = ShardFailures.Of(error);
            failure.Kind = failure.Kind == ShardFailure.Types.Kind.Retry ? ShardFailure.Types.Kind.Stale : failure.Kind; // its database is not open
            await send(new ShardReadPart { Failure = failure }).ConfigureAwait(false);
        }
    }

    private static string TextOf(ShardRead request) => $"{request.SubjectCase} of a shard group";

    private static ISeriesSource SourceOf(TenantStore tenant, ShardRead request) => request.IsTyped ? tenant.TypedSeries : tenant.Series;

    private static IEnumerable<ShardReadPart> ReadOther(TenantStore tenant, ShardRead request, Scope scope, CancellationToken cancellationToken) =>
        request.SubjectCase switch
        {
            ShardRead.SubjectOneofCase.LabelNames =>
                ReadMessages.PartsOf(SourceOf(tenant, request).LabelNames(scope.Of(request.LabelNames), cancellationToken)),
            ShardRead.SubjectOneofCase.LabelValues =>
                ReadMessages.PartsOf(SourceOf(tenant, request).LabelValues(request.LabelValues.LabelName, scope.Of(request.LabelValues), cancellationToken)),
            ShardRead.SubjectOneofCase.Exemplars => ReadMessages.PartsOf(tenant.Exemplars
                .Select([.. request.Exemplars.Selectors.Select(Messages.ToMatchers)], Messages.ToRange(request.Exemplars.Selectors[0]))
                .Where(found => ShardFilter.Includes(scope.Filter?.In(RowPlacement.BySeries), tenant.Labels.Stored(found.Series.Canonical, buffer: [])))),
            ShardRead.SubjectOneofCase.Metadata => ReadMessages.PartsOf(tenant.Metadata.List()),
            ShardRead.SubjectOneofCase.Cardinality =>
                [new ShardReadPart { Cardinality = ReadMessages.ToMessage(tenant.ReadCardinality(request.Cardinality, cancellationToken)) }],
            _ => throw new PlacementException("This node runs an older release, which lacks this kind of read."),
        };

    private async Task ReadAsync(StorageEngine storage, ShardRead request, Func<ShardReadPart, Task> send, CancellationToken cancellationToken)
    {
        ShardPurge lastPurge = storage.LastPurge; // before the map, which a purge follows
        GroupView group = context.Group;
        var shards = ShardSet.FromBytes(request.Shards.Span);
        string? lack = context.FindLack(group, shards);
        string? stale = lack ?? context.StaleReason();
        if (!group.Serves(shards) || lack is not null || (stale is not null && !request.AcceptsStale))
        {
            await send(new ShardReadPart
            {
                Failure = stale is null
                    ? ShardFailures.Misrouted(context, request.MapVersion, Moving)
                    : new ShardFailure { Kind = ShardFailure.Types.Kind.Stale, Message = stale },
            }).ConfigureAwait(false);
            return;
        }

        // A filter hashes the labels of every matching series, so it is skipped when the node is known to store exactly these shards. A stream of series
        // could not be retried if that changed.
        bool isSettled = stale is null && group.Map is { IsSettled: true, IsGathering: false };
        bool storesOnlyThese = shards.Equals(group.OwnedSeries) && group.Owned.Equals(context.Held?.Stored);
        bool hasOnlyThese = isSettled && storesOnlyThese;
        TenantStore tenant = storage.Tenant(new TenantId(request.Tenant));
        using HeldReadPoints.Held? held = request.HoldsPoint
            ? new HeldReadPoints.Held(tenant.Series.TakeReadPoint(request.HidesLaterWrites), shards, hasOnlyThese && context.Map.LastMove == group.Map.LastMove)
            : _points.Find(request.ReadPoint, shards);
        bool isFiltered = !hasOnlyThese || request.Series is not null || held?.HasOnly(shards) == false;
        ShardSet? filter = isFiltered ? shards : null;
        ReadingNotes? notes = request.TakesNotes
            ? new ReadingNotes { AllowsPartial = request.AllowsPartial, OnCorruption = (CorruptionHandling)request.OnCorruption }
            : null;
        var scope = new Scope(filter, notes, held?.Point);
        if (stale is not null)
        {
            scope.Notes?.Warn($"Shard group {group.Name} was read from {context.Node.Local.ClusterAddress?.Authority}: {stale}");
        }

        Task SendIfValid(ShardReadPart part)
        {
            bool isValid = !lastPurge.IsFollowedByPurgeOf(shards) && (isFiltered || context.Map.LastMove == group.Map.LastMove);
            part.Warnings.Add(scope.Notes?.Warnings ?? []);
            part.Infos.Add(scope.Notes?.Infos ?? []);
            return send(isValid ? part : new ShardReadPart { Failure = ShardFailures.Misrouted(context, request.MapVersion, Moving) });
        }

        async Task RespondAsync()
        {
            await (request.Series is { } series
                ? StreamAsync(tenant, request, scope.Of(series), SendIfValid, cancellationToken)
                : EvaluateAsync(tenant, request, scope, SendIfValid, send, cancellationToken)).ConfigureAwait(false);
            if (request.HoldsPoint)
            {
                await send(new ShardReadPart { IsEnd = true }).ConfigureAwait(false);
            }
        }

        storage.Stored.Incarnations.ThrowIfForeign(tenant.Id);
        await (request.HoldsPoint ? _points.KeepAsync(request.ReadPoint, held!, RespondAsync, cancellationToken) : RespondAsync()).ConfigureAwait(false);
    }

    // The result is complete before its first part is sent, so only that part must be valid.
    private async Task EvaluateAsync(
        TenantStore tenant, ShardRead request, Scope scope, Func<ShardReadPart, Task> sendFirst, Func<ShardReadPart, Task> send, CancellationToken stop)
    {
        var results = new PartResult?[1 + request.EarlyParts.Count];
        try
        {
            IEnumerable<ShardReadPart> parts = await (request.SubjectCase == ShardRead.SubjectOneofCase.Part
                ? EvaluatePartsAsync(request, scope, results, stop)
                : RunAsync(request, token => ReadOther(tenant, request, scope, token), stop)).ConfigureAwait(false);
            foreach ((int index, ShardReadPart part) in parts.Index())
            {
                await (index == 0 ? sendFirst : send)(part).ConfigureAwait(false);
            }
        }
        finally
        {
            Array.ForEach(results, result => result?.Dispose());
        }
    }

    // Those that are not quick run concurrently. Fills in the results, also if it fails.
    private async Task<IEnumerable<ShardReadPart>> EvaluatePartsAsync(ShardRead request, Scope scope, PartResult?[] results, CancellationToken stop)
    {
        QueryEngine queries = context.Replica.Source.Database.Open.Queries;
        var parameters = new QueryParameters { Tenant = new TenantId(request.Tenant), AllowsPartial = request.AllowsPartial };
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] parts = [.. request.EarlyParts.Prepend(request.Part).Select(RunPartAsync)];
        try
        {
            await parts[0].ConfigureAwait(false);
        }
        catch
        {
            await ended.CancelAsync().ConfigureAwait(false);
            throw;
        }
        finally
        {
            await Task.WhenAll(parts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the coordinator repeats an early part that failed
        }

        return ReadMessages.PartsOf(results);

        async Task RunPartAsync(ByteString encoded, int index)
        {
            var part = PartRequest.Read(encoded.ToByteArray());
            results[index] = (PartResult)await context.RunRead(
                parameters.Tenant, part.QueryText, part.Shape,
                (giveWay, token) => queries.EvaluatePart(part, scope.Filter, parameters with { GiveWay = giveWay }, scope.Point, token),
                sendPage: null, ended.Token).ConfigureAwait(false);
        }
    }

    private static ISeriesCursor SelectWholeRows(ISeriesSource source, SeriesSelection selection, CancellationToken cancellationToken)
    {
        using IReadPoint? point = selection is { ReadPoint: null, AsWritten: true, LabelsOnly: false } ? source.TakeReadPoint() : null;
        return source.Select(selection with { ReadPoint = selection.ReadPoint ?? point }, cancellationToken);
    }

    private async Task StreamAsync(TenantStore tenant, ShardRead request, SeriesSelection selection, Func<ShardReadPart, Task> send, CancellationToken stop)
    {
        IEnumerator<ShardReadPart>? pages = null;
        bool hasMore = true;
        try
        {
            await context.RunRead(tenant.Id, TextOf(request), shape: null, NextPage, SendPageAsync, stop).ConfigureAwait(false);
        }
        finally
        {
            pages?.Dispose();
        }

        object NextPage(Action<CancellationToken>? giveWay, CancellationToken token)
        {
            pages ??= ReadPages(giveWay, token).GetEnumerator();
            pages.MoveNext();
            return pages.Current;
        }

        async Task<bool> SendPageAsync(object page)
        {
            await send((ShardReadPart)page).ConfigureAwait(false);
            return hasMore;
        }

        IEnumerable<ShardReadPart> ReadPages(Action<CancellationToken>? giveWay, CancellationToken token)
        {
            using ISeriesCursor cursor = SelectWholeRows(SourceOf(tenant, request), selection with { GiveWay = giveWay }, token);
            foreach ((SeriesPage page, bool isLast) in SeriesPages.Read(cursor, selection.LabelsOnly ? null : new NeededSamples(selection, request.IsTyped).Of))
            {
                hasMore = !isLast; // saves a wait for a slot only to find the end
                yield return new ShardReadPart { Page = page, CountEstimate = cursor.CountEstimate };
            }
        }
    }

    private async Task<T> RunAsync<T>(ShardRead request, Func<CancellationToken, T> work, CancellationToken cancellationToken)
        where T : class =>
        (T)await context.RunRead(new TenantId(request.Tenant), TextOf(request), shape: null, (_, token) => work(token), sendPage: null, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    private sealed record Scope(ShardSet? Filter, ReadingNotes? Notes, IReadPoint? Point)
    {
        public SeriesSelection Of(Selection message) => ReadMessages.ToSelection(message) with { Shards = Filter, Notes = Notes, ReadPoint = Point };
    }
}
