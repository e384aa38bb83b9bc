using Tsdb.Model.Time;

namespace Tsdb.Server.Transport.Requests;

/// <summary>When a request reached the cluster. Samples without a timestamp get this time, so that a retry does not add others.</summary>
/// <remarks>A request feature, and no header, so that a client cannot set it.</remarks>
/// <param name="Ns">Nanoseconds since 1970.</param>
internal sealed record ReceiveTime(long Ns)
{
    /// <summary>Returns that of a request; the current time on a single server.</summary>
    public static long NsOf(HttpContext context, TimeProvider time) =>
        context.Features.Get<ReceiveTime>()?.Ns ?? Timestamps.FromDateTimeOffset(time.GetUtcNow());
}
