using System.Net;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Server.Access.Guarding;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Access;

public sealed class PasswordVerifierTests
{
    private static readonly string Hash = BCrypt.Net.BCrypt.HashPassword("right", workFactor: 4);

    [TestCase("right", true)]
    [TestCase("wrong", false)]
    public async Task Verify_ConcurrentRequestsWithOnePassword_ComputesOneHash(string password, bool isRight)
    {
        using var verifier = new PasswordVerifier(new FakeTimeProvider());
        Assert.That(await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => VerifyAsync(verifier, password))), Is.All.EqualTo(isRight));
        Assert.That(verifier.Computed, Is.EqualTo(1));
    }

    [Test]
    public async Task Verify_AfterAWrongPassword_PausesHashingButServesKnownPasswords()
    {
        using var verifier = new PasswordVerifier(new SlowHashClock());
        using var disconnect = new CancellationTokenSource();
        await VerifyAsync(verifier, "right");

        Task<bool> first = VerifyAsync(verifier, "guess", disconnect.Token);
        await Eventually.HoldsAsync(() => Task.FromResult(verifier.Computed == 2), Eventually.MaxWait, () => "No hash was computed.");
        Task<bool> second = VerifyAsync(verifier, "another guess", disconnect.Token);
        Assert.That(await VerifyAsync(verifier, "right"));
        await disconnect.CancelAsync();

        await Assert.ThatAsync(() => second, Throws.InstanceOf<OperationCanceledException>());
        Assert.That((first.IsCompleted, verifier.Computed), Is.EqualTo((false, 2)));
    }

    [Test]
    public async Task Verify_BehindGuessesForTwoMinutes_IsRejected()
    {
        var clock = new SlowHashClock();
        using var verifier = new PasswordVerifier(clock);
        Task<bool> guess = VerifyAsync(verifier, "guess");
        Task<bool> queued = VerifyAsync(verifier, "right");

        clock.Advance(TimeSpan.FromMinutes(2));

        await Assert.ThatAsync(() => queued.WaitAsync(Eventually.MaxWait), Throws.InstanceOf<UnavailableException>().With.Message.Contains("other passwords"));
        Assert.That(guess.IsCompleted, Is.False);
    }

    private static Task<bool> VerifyAsync(PasswordVerifier verifier, string password, CancellationToken cancellationToken = default) =>
        verifier.VerifyAsync("ann", password, Hash, IPAddress.Loopback, cancellationToken).AsTask();

    // Every hash seems to take a minute, and no pause ends.
    private sealed class SlowHashClock : FakeTimeProvider
    {
        private long _now;

        public override long GetTimestamp() => Interlocked.Add(ref _now, 60 * TimestampFrequency);
    }
}
