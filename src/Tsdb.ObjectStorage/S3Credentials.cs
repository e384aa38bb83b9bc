using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.SecurityToken;

namespace Tsdb.ObjectStorage;

/// <summary>Credentials that are looked up again when the service has rejected them. Safe for concurrent use.</summary>
/// <remarks>
/// The SDK's process-wide lookup misses a file that is replaced through a symbolic link. It also blocks for files, processes and token services, so here it
/// runs on a dedicated thread, and signing uses its last result.
/// </remarks>
/// <param name="config">Names the profile.</param>
/// <param name="given">The credentials; null for the default chain: the environment, a profile, the instance role.</param>
internal sealed class S3Credentials(IClientConfig config, AWSCredentials? given) : AWSCredentials
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10); // a source renews temporary keys minutes before they expire

    private readonly Lock _gate = new();
    private Task<AWSCredentials>? _load; // guarded by _gate, as is _startedAt; its result is the source of the keys
    private long _startedAt;
    private volatile ImmutableCredentials? _keys;

    /// <summary>Makes current keys available. Must complete before a request is signed.</summary>
    public Task LoadAsync()
    {
        lock (_gate)
        {
            if (_load is null or { IsFaulted: true } || (_load.IsCompleted && Stopwatch.GetElapsedTime(_startedAt) > MaxAge))
            {
                AWSCredentials? source = _load is { IsCompletedSuccessfully: true } ? _load.Result : null;
                _startedAt = Stopwatch.GetTimestamp();
                _load = Task.Factory.StartNew(() => Load(source), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }

            return _load;
        }
    }

    /// <summary>Makes the next load search the chain again. Requests that were rejected together cause one search.</summary>
    /// <param name="load">What <see cref="LoadAsync"/> returned for the rejected request.</param>
    public void Discard(Task load)
    {
        lock (_gate)
        {
            _load = _load == load ? null : _load;
        }
    }

    /// <inheritdoc/>
    public override ImmutableCredentials GetCredentials() => _keys!;

    private AWSCredentials Load(AWSCredentials? source)
    {
        if (source is not null)
        {
            try
            {
                return ReadKeys(source);
            }
            catch (Exception failure) when (S3Failures.IsExpected(failure))
            {
                // The keys that a role is assumed with may have been rotated.
            }
        }

        using var chain = new DefaultAWSCredentialsIdentityResolver();
        return ReadKeys(given ?? chain.ResolveIdentity(config));
    }

    // The SDK creates these by reflection to assume a role. Its registry for Native AOT does not pass on the source credentials.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AmazonSecurityTokenServiceConfig))]
    private AWSCredentials ReadKeys(AWSCredentials source)
    {
        _keys = source.GetCredentials() ?? throw new AmazonClientException("No credentials were found");
        return source;
    }
}
