using Tsdb.Model.Objects;

namespace Tsdb.ObjectStorage;

/// <summary>Settings that take precedence over the environment and the shared configuration files of AWS.</summary>
internal sealed record S3Options
{
    /// <summary>The URL of an S3-compatible service; null for AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, or Amazon.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary>The region; null for AWS_REGION, the profile's, or us-east-1.</summary>
    public string? Region { get; init; }

    /// <summary>A profile of the shared configuration files; null for AWS_PROFILE or the default one.</summary>
    public string? Profile { get; init; }

    /// <summary>Addressing, storage class and encryption.</summary>
    public BucketOptions Bucket { get; init; }

    /// <summary>How long a connection may be idle during a request before the request is aborted and retried.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The number of retries after a network or service failure.</summary>
    public int Retries { get; init; } = 5;

    /// <summary>What precedes <c>endpoint</c> and <c>region</c> in the options that error messages suggest.</summary>
    public string OptionPrefix { get; init; } = "--";

    /// <summary>How a user repeats the work after a failure, for messages.</summary>
    public string RetryAdvice { get; init; } = "run the command again to resume";
}
