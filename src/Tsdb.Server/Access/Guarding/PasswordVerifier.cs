using System.Collections.Concurrent;
using System.Net;
using Tsdb.Model.Errors;
using Tsdb.Server.Access.Registering;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Checks passwords against bcrypt hashes, with a bounded share of the CPU (docs/decisions/0087). Safe for concurrent use.</summary>
internal sealed class PasswordVerifier(TimeProvider time) : IDisposable
{
    private const int MaxResults = 10_000;
    private const int ClientQueues = 64;
    private const int PauseFactor = 3; // wrong passwords get a quarter of one CPU

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2); // enough for a thousand users who all arrive after a restart
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly string _salt = $"{Guid.NewGuid()}";
    private readonly ConcurrentDictionary<string, bool> _results = []; // by a salted digest, so that no password is kept
    private readonly SemaphoreSlim[] _clients = [.. Enumerable.Range(0, ClientQueues).Select(_ => new SemaphoreSlim(1))];
    private readonly SemaphoreSlim _hasher = new(1);

    /// <summary>The number of hashes computed so far.</summary>
    public int Computed { get; private set; }

    /// <summary>Returns true if a user's password has this hash.</summary>
    /// <exception cref="UnavailableException">The checks of other passwords took too long.</exception>
    public async ValueTask<bool> VerifyAsync(string user, string password, string hash, IPAddress? client, CancellationToken cancellationToken)
    {
        string key = TokenSecret.HashOf($"{_salt}{hash}{user}:{password}");
        if (_results.TryGetValue(key, out bool isRight))
        {
            return isRight;
        }

        // An address has one place in the common queue, so its guesses do not keep other clients waiting.
        SemaphoreSlim queue = _clients[(uint)(client?.GetHashCode() ?? 0) % ClientQueues];
        using var timeout = new CancellationTokenSource(MaxWait, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await InTurnAsync(queue, () => InTurnAsync(_hasher, () => ComputeAsync(key, password, hash), stop.Token), stop.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new UnavailableException($"The password waited for {MaxWait.TotalMinutes} minutes while other passwords were checked.", RetryAfter);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _hasher.Dispose();
        Array.ForEach(_clients, queue => queue.Dispose());
    }

    private static async Task<bool> InTurnAsync(SemaphoreSlim queue, Func<Task<bool>> work, CancellationToken cancellationToken)
    {
        await queue.WaitAsync(cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            queue.Release();
        }
    }

    // It cannot be canceled, or a client could skip the pause by disconnecting.
    private async Task<bool> ComputeAsync(string key, string password, string hash)
    {
        if (_results.TryGetValue(key, out bool isRight))
        {
            return isRight;
        }

        long start = time.GetTimestamp();
        isRight = await Task.Run(() => BCrypt.Net.BCrypt.Verify(password, hash));
        Computed++;
        if (_results.Count >= MaxResults)
        {
            _results.TryRemove(_results.MinBy(result => result.Value)); // a wrong password, if there is one
        }

        _results[key] = isRight;
        await Task.Delay(isRight ? TimeSpan.Zero : time.GetElapsedTime(start) * PauseFactor, time);
        return isRight;
    }
}
