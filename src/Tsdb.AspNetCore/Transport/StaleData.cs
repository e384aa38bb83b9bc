using Tsdb.Embedded;
using Tsdb.Storage.State;

namespace Tsdb.AspNetCore.Transport;

/// <summary>The request feature of a read that is served from data which may lack acknowledged writes.</summary>
/// <param name="Warnings">The warnings for the client.</param>
internal sealed record StaleData(string[] Warnings)
{
    /// <summary>Makes the response carry a warning: in its <c>Warning</c> header, and in its body where the format has warnings.</summary>
    /// <param name="context">A request whose response has not started.</param>
    /// <param name="reason">Why the data may be stale; null if it is not.</param>
    public static void Mark(HttpContext context, string? reason)
    {
        if (reason is not null && !WarningsOf(context).Contains(reason))
        {
            context.Features.Set(new StaleData([.. WarningsOf(context), reason]));
            WarningHeader.Add(context.Response, reason);
        }
    }

    /// <summary>Like <see cref="Mark"/>, if the database has lost records of the kind that the request reads.</summary>
    public static void MarkLoss(HttpContext context, TimeSeriesDatabase? database, StateKind kind) =>
        Mark(context, database?.Storage.Stored.Losses.WarningOf(kind));

    /// <summary>Returns the warnings for a response.</summary>
    public static string[] WarningsOf(HttpContext context) => context.Features.Get<StaleData>()?.Warnings ?? [];
}
