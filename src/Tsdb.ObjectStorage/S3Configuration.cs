using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;
using Tsdb.Model.Objects;

namespace Tsdb.ObjectStorage;

/// <summary>Configures clients of S3-compatible storage.</summary>
internal static class S3Configuration
{
    private const string DefaultRegion = "us-east-1"; // also expected by services without regions

    /// <summary>Returns the configuration of a client.</summary>
    /// <param name="options">What to use instead of the environment and the shared configuration files.</param>
    /// <exception cref="ObjectStoreException">The named profile does not exist.</exception>
    public static AmazonS3Config Of(S3Options options)
    {
        var config = new AmazonS3Config
        {
            MaxErrorRetry = options.Retries,
            ThrottleRetries = false, // an outage would use up the retry quota, and the first stalled request after it would fail
            HttpClientFactory = new S3HttpClientFactory(options.IdleTimeout, Variable("AWS_CA_BUNDLE")),
            // Uploads carry Content-MD5, which all services support, unlike the newer checksums.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        CredentialProfile? profile = FindProfile(options.Profile ?? Variable("AWS_PROFILE") ?? "default");
        if (options.Profile is { } name)
        {
            config.Profile = profile is not null
                ? new Profile(name)
                : throw new ObjectStoreException($"The AWS profile {name} was not found in ~/.aws/config or ~/.aws/credentials, or is incomplete.");
        }

        string? endpoint = options.Endpoint?.AbsoluteUri ?? config.ServiceURL; // from AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or the profile
        string? region = options.Region ?? Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION") ?? profile?.Region?.SystemName;
        if (endpoint is not null)
        {
            config.ServiceURL = endpoint;
            config.AuthenticationRegion = region ?? DefaultRegion;
        }
        else if (region is not null || config.RegionEndpoint is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region ?? DefaultRegion);
        }

        // Services other than Amazon's often have no host name per bucket.
        config.ForcePathStyle = options.Bucket.Addressing is { } style ? style == "path" : endpoint is not null;
        return config;
    }

    private static CredentialProfile? FindProfile(string name) =>
        new CredentialProfileStoreChain().TryGetProfile(name, out CredentialProfile profile) ? profile : null;

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
