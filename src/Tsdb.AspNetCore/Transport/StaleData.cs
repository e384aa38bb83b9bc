namespace Tsdb.AspNetCore.Transport;

/// <summary>The request feature of a read that is served from data which may lack acknowledged writes.</summary>
/// <param name="Warning">The warning for the client.</param>
internal sealed record StaleData(string Warning)
{
    /// <summary>Makes the response carry a warning: in its <c>Warning</c> header, and in its body where the format has warnings.</summary>
    /// <param name="context">A request whose response has not started.</param>
    /// <param name="reason">Why the data may be stale; null if it is not.</param>
    public static void Mark(HttpContext context, string? reason)
    {
        if (reason is not null)
        {
            context.Features.Set(new StaleData(reason));
            WarningHeader.Add(context.Response, reason);
        }
    }

    /// <summary>Returns the warning for a response; null if there is none.</summary>
    public static string? WarningOf(HttpContext context) => context.Features.Get<StaleData>()?.Warning;
}
