using System.Net;
using Tsdb.Client.Reading;
using Tsdb.Client.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Operations;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;

namespace Tsdb.Client.Writing;

/// <summary>Reads the rows that a client's records are compared with. The requests count as part of a write, and are retried as long.</summary>
internal sealed class StoredTables(TsdbClientOptions options, Connection connection) : IStoredTables
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    public async ValueTask<bool> CanReadAsync(string database, string measurement, CancellationToken cancellationToken)
    {
        try
        {
            return await QueryAsync(database, $"SHOW FIELD KEYS FROM {LineSyntax.Quote(measurement)}", [], cancellationToken).ConfigureAwait(false) is not [];
        }
        catch (TsdbRequestException error) when (IsDenied(error))
        {
            return false;
        }
    }

    /// <exception cref="UnavailableException">There was no response for <see cref="TsdbClientOptions.SyncTimeout"/>.</exception>
    public async Task<List<RecordTable>> QueryAsync(string database, string query, Dictionary<string, object> parameters, CancellationToken cancellationToken)
    {
        ApiRequest request = InfluxStatements.Request(query, ParameterValues.Bind(parameters), database, isStreamed: false);
        ApiResponse response = await SendAsync(request with { IsWrite = true, IsProbe = true }, cancellationToken).ConfigureAwait(false);
        try
        {
            return [.. response.Read(InfluxStatements.Part).Part.Tables];
        }
        catch (TsdbRequestException error) when (error.ErrorCode is TsdbErrorCode.DatabaseNotFound or TsdbErrorCode.RetentionPolicyNotFound)
        {
            return [];
        }
    }

    // The token may only write, or a proxy passes only writes. If writes are denied too, the write reports that.
    private static bool IsDenied(TsdbRequestException error) =>
        error.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed;

    private async Task<ApiResponse> SendAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        long started = options.TimeProvider.GetTimestamp();
        while (true)
        {
            try
            {
                return await connection.SendAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (UnavailableException error) when (error.InnerException is TsdbRequestException denied && IsDenied(denied))
            {
                throw denied;
            }
            catch (UnavailableException error) when (options.TimeProvider.GetElapsedTime(started) + error.RetryAfter < options.SyncTimeout)
            {
                await Task.Delay(error.RetryAfter > RetryDelay ? error.RetryAfter : RetryDelay, options.TimeProvider, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
