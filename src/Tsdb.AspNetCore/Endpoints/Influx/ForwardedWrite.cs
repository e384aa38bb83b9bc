using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Embedded.Forwarding;
using Tsdb.Ingest;
using Tsdb.Storage.State;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>Adds to the response what a forwarding site needs: its receipt, and whether the series limit has rejected lines. Single use.</summary>
internal sealed class ForwardedWrite(HttpContext context, IDatabaseHost host, ReceiptRequest request)
{
    private readonly long _rejectedSeries = context.Tenant().RejectedSeries;

    /// <summary>Call it before the write. Returns null unless the request asks for a receipt.</summary>
    public static ForwardedWrite? Begin(HttpContext context, IDatabaseHost host) =>
        ExactHeader.ReadRequest(context.Request.Headers[ExactHeader.Name]) is { } request ? new ForwardedWrite(context, host, request) : null;

    /// <summary>Call it once the write is durable.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The receipt cannot be stored now.</exception>
    public async Task<WriteReport> CompleteAsync(WriteReport report)
    {
        Tenant tenant = context.Tenant();
        long receipt = await host.For(tenant).Open.Data.RaiseReceiptAsync(request, context.RequestAborted);
        context.Response.Headers[ExactHeader.Name] = ExactHeader.OfResponse(receipt);

        // Only the first errors are listed. If the limit has rejected another request meanwhile, the site merely sends these lines again.
        bool mayHideLimit = report.Errors.Count < report.RefusedLines + report.RefusedSeries && tenant.RejectedSeries > _rejectedSeries;
        return mayHideLimit
            ? report with { Errors = [.. report.Errors, new WriteError(Line: 0, "", $"further lines may have new series {Rejection.SeriesLimitText}")] }
            : report;
    }
}
