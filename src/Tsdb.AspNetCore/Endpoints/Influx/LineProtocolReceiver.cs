using System.Buffers;
using System.IO.Pipelines;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Embedded.Forwarding;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>The line-protocol handling shared by the Influx write endpoints. Safe for concurrent use.</summary>
internal sealed partial class LineProtocolReceiver(IDatabaseHost host, IClusterView cluster, TimeProvider time, ILogger<LineProtocolReceiver> logger)
{
    private const long MaxBufferedBytes = 256 << 20; // an all-or-nothing body is buffered in memory

    private int _loggedPrecisions; // one bit per precision
    private string? _firstDatabase; // of the writes without a database label
    private bool _hasLoggedSecondDatabase;

    /// <summary>Writes the valid lines of the body and completes once they have the requested durability.</summary>
    /// <param name="context">The request.</param>
    /// <param name="dialect">Determines which parameters apply.</param>
    /// <param name="precision">The timestamp unit; null if the request gives none.</param>
    /// <exception cref="RequestException">A parameter or the encoding is invalid.</exception>
    /// <exception cref="RequestTooLargeException">The body exceeds the configured limit.</exception>
    /// <exception cref="Model.Errors.UnavailableException">The database cannot accept writes now.</exception>
    public async Task<WriteReport> ReceiveAsync(HttpContext context, InfluxDialect dialect, LineProtocolPrecision? precision)
    {
        WriteOptions write = cluster.Options.Write;
        Embedded.TimeSeriesDatabase open = host.For(context);
        (string database, string? policy) = await InfluxBucket.ReadAsync(context, open.Open);
        RuleChoice rules = DuplicatesParameter.Read(context.Request);
        DatabaseResolver databases = open.Open.Databases;
        if (IsFlag(context.Request, "separate", "true"))
        {
            Separate(databases, database);
        }

        ResolvedDatabase resolved = databases.Resolve(database);
        if (context.Request.Headers.TryGetValue(ExactHeader.Name, out StringValues sender))
        {
            CheckForwarded(isOwn: ExactHeader.SenderOf(sender.ToString()) == host.For(context.Tenant()).Open.Forwarder?.Cycles.Id, resolved, write);
            rules = RuleChoice.Overwrite; // a copy must equal its source, whatever rule the table has here
        }

        await RouteProbes.ReceiveAsync(context, host);
        if (resolved.IsShared && database.Length > 0 && open.Options.AddDatabaseLabel is null)
        {
            WarnOfSecondDatabase(database);
        }

        var request = new LineProtocolRequest
        {
            ReceivedNs = ReceiveTime.NsOf(context, time),
            Precision = precision ?? LineProtocolPrecision.Nanoseconds,
            DetectsPrecision = precision is null && write.DetectPrecision,
            Database = resolved,
            TakesDatabasesFromComments = !resolved.IsShared,
            RetentionPolicy = policy,
            ExtraTags = ExtraLabelParameter.Read(context.Request) is { Count: > 0 } extra ? new RequestLabels(extra) : RequestLabels.None,
            TakesPoliciesFromComments = true,
            Durability = DurabilityOf(context.Request, dialect, write),
            Rules = rules,
            BatchId = DuplicatesParameter.ReadBatchId(context.Request),
            ReserveMemory = RequestMemory.Of(context).Reserve,
            MaxBodyBytes = write.MaxLineProtocolBytes,
            MaxBodySetting = WriteSettings.MaxLineProtocolBytes.Key,
        };
        var forwarded = ForwardedWrite.Begin(context, host);
        await using RequestBody body = await RequestBody.OpenAsync(context, write.MaxLineProtocolBytes, WriteSettings.MaxLineProtocolBytes);
        WriteReport report = dialect.HasWriteModes && IsFlag(context.Request, InfluxDialect.AcceptPartialName, "false")
            ? await WriteAllOrNothingAsync(context, open, body.Reader, request)
            : await open.Open.LineProtocol.WriteAsync(body.Reader, request, context.RequestAborted);
        string written = resolved.Writer ?? database; // a deletion must know who shares the series
        foreach (string name in report.WrittenLines > 0 ? report.Databases.Prepend(written) : report.Databases)
        {
            await databases.TryRegisterAsync(name);
        }

        if (report.DetectedPrecision is { } detected)
        {
            LogOnce(detected);
        }

        return forwarded is null ? report : await forwarded.CompleteAsync(report);
    }

    private static void CheckForwarded(bool isOwn, ResolvedDatabase database, WriteOptions write)
    {
        if (isOwn)
        {
            throw new RequestException(StatusCodes.Status409Conflict, $"The target is the source itself: check {ForwardSettings.Url.Key}.");
        }

        if (database.IsShared || !write.Lines.StoreStrings)
        {
            Setting needed = database.IsShared ? WriteSettings.AddDatabaseLabel : WriteSettings.StoreStrings;
            throw new RequestException(StatusCodes.Status409Conflict, $"An exact copy needs {needed.Key} to be true on the target.");
        }
    }

    private static bool IsFlag(HttpRequest request, string name, string value) =>
        string.Equals(request.Query[name], value, StringComparison.OrdinalIgnoreCase);

    // Waiting for fsync anyway is a stronger guarantee, so no_sync never causes a rejection.
    private static Durability DurabilityOf(HttpRequest request, InfluxDialect dialect, WriteOptions write) =>
        dialect.HasWriteModes && write.AllowWeakerDurability && IsFlag(request, InfluxDialect.NoSyncName, "true")
            ? Durability.Interval
            : DurabilityParameter.Read(request, write);

    // All or nothing: validate every line before writing any.
    private static async Task<WriteReport> WriteAllOrNothingAsync(
        HttpContext context, Embedded.TimeSeriesDatabase open, PipeReader body, LineProtocolRequest request)
    {
        using PooledBytes text = await PooledBytes.ReadAsync(context, body, Math.Min(request.MaxBodyBytes, MaxBufferedBytes))
            ?? throw new RequestTooLargeException(Math.Min(request.MaxBodyBytes, MaxBufferedBytes), request.MaxBodySetting);
        WriteReport check = new Embedded.LineChecker(open.Open).Check(text.Memory.Span, request).Report;
        return check.IsComplete
            ? await open.Open.LineProtocol.WriteAsync(PipeReader.Create(new ReadOnlySequence<byte>(text.Memory)), request, context.RequestAborted)
            : check;
    }

    private static void Separate(DatabaseResolver databases, string database)
    {
        try
        {
            databases.Separate(database);
        }
        catch (TsdbRecordException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, error.Message);
        }
    }

    private void WarnOfSecondDatabase(string database)
    {
        if (Interlocked.CompareExchange(ref _firstDatabase, database, null) is { } first && first != database
            && !Interlocked.Exchange(ref _hasLoggedSecondDatabase, true))
        {
            LogUnseparated(logger, first, database, WriteSettings.AddDatabaseLabel.Key);
        }
    }

    // Logs once per precision, because such a client sends it on every write.
    private void LogOnce(LineProtocolPrecision detected)
    {
        int bit = 1 << (int)detected;
        if ((Interlocked.Or(ref _loggedPrecisions, bit) & bit) == 0)
        {
            LogDetectedPrecision(logger, detected.ToString().ToLowerInvariant(), WriteSettings.DetectPrecision.Key);
        }
    }

    [LoggerMessage(1, LogLevel.Information,
        "A write has no precision parameter; interpreting its timestamps as {Unit}, which puts the first one between 2000 and tomorrow. " +
        "The setting {Setting} disables this detection. This is logged once per unit")]
    private static partial void LogDetectedPrecision(ILogger logger, string unit, string setting);

    [LoggerMessage(2, LogLevel.Warning,
        "The databases {First} and {Second} share their series, so equal points overwrite each other. The setting {Setting} separates them. Logged once")]
    private static partial void LogUnseparated(ILogger logger, string first, string second, string setting);
}
