using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>When a request reached the cluster. Samples without a timestamp get this time, so that an internal retry is idempotent.</summary>
/// <remarks>A request feature rather than a header, so that a client cannot set it.</remarks>
/// <param name="Ns">Nanoseconds since 1970.</param>
internal sealed record ReceiveTime(long Ns)
{
    /// <summary>Returns a request's receive time; the current time on a standalone server.</summary>
    public static long NsOf(HttpContext context, TimeProvider time) =>
        context.Features.Get<ReceiveTime>()?.Ns ?? Timestamps.FromDateTimeOffset(time.GetUtcNow());
}
