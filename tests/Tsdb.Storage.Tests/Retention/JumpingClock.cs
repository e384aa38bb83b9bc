using Microsoft.Extensions.Time.Testing;

namespace Tsdb.Storage.Tests.Retention;

/// <summary>A clock on day 100 whose system time can be set apart from its monotonic time.</summary>
internal sealed class JumpingClock() : FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(100))
{
    private TimeSpan _skipped;

    public TimeSpan Ahead { get; set; }

    /// <summary>Lets time pass without firing timers, so that no background work starts.</summary>
    public void Skip(double hours) => _skipped += TimeSpan.FromHours(hours);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _skipped + Ahead;

    public override long GetTimestamp() => (base.GetUtcNow() + _skipped).Ticks;
}
