using System.CommandLine;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Verbs;

/// <summary>The options of the verbs that work with backups.</summary>
internal sealed class StoreOptions
{
    /// <summary>How an address of backups is written.</summary>
    public const string LocationFormats = "a directory or s3://bucket/prefix";

    private readonly Option<Uri?> _endpoint =
        ServerOption.Create("--endpoint", "S3 endpoint [default: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, profile]");

    private readonly Option<string?> _region = new("--region") { Description = "Bucket region [default: AWS_REGION, profile, us-east-1]" };

    private readonly Option<string?> _profile = new("--profile")
    {
        Description = "AWS profile in ~/.aws [default: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_PROFILE]",
    };

    private readonly BucketFlags _bucket;

    /// <summary>Adds the options to a verb; if it writes objects, also those for their storage class and encryption.</summary>
    public StoreOptions(Command command, bool writes = false)
    {
        command.Options.Add(_endpoint);
        command.Options.Add(_region);
        command.Options.Add(_profile);
        _bucket = new BucketFlags(command, "--", writes);
    }

    /// <summary>Opens the backup store at an address.</summary>
    public IObjectStore Open(ParseResult parsed, string address)
    {
        var options = new S3Options
        {
            Endpoint = parsed.GetValue(_endpoint),
            Region = parsed.GetValue(_region),
            Profile = parsed.GetValue(_profile),
            Bucket = _bucket.Read(parsed),
        };

        // The SDK builds its own STS client for role and web-identity credentials, and configures it from the environment alone.
        Export("AWS_PROFILE", options.Profile);
        Export("AWS_REGION", options.Region);
        IObjectStore store = ObjectStores.Open(address, options, PhysicalFileSystem.Instance);
        return store is DirectoryStore ? new LockedDirectoryStore(PhysicalFileSystem.Instance, store.Address) : store;
    }

    /// <summary>Returns the address of a storage tier, whose endpoint and region default to those of the backups, as does its addressing.</summary>
    public TierAddress TierAt(ParseResult parsed, string url, Uri? endpoint, string? region, BucketOptions bucket) => S3Address.TryParse(url) is null
        ? new TierAddress(LocalDirectory.Parse(url))
        : new TierAddress(
            url,
            (endpoint ?? parsed.GetValue(_endpoint))?.AbsoluteUri,
            region ?? parsed.GetValue(_region),
            bucket with { Addressing = bucket.Addressing ?? (endpoint is null ? _bucket.Read(parsed).Addressing : null) });

    /// <summary>Reports the options of a bucket if all locations are directories, as when <c>s3://</c> was forgotten.</summary>
    /// <remarks>The profile and the region also apply to the storage tier of a data directory.</remarks>
    public void ReportUnused(ParseResult parsed, params string?[] locations)
    {
        if (!locations.Any(IsBucket))
        {
            UnusedOptions.Report(parsed, $"a location s3://bucket/prefix, but {locations[0]} is a directory", [_endpoint, .. _bucket.All()]);
        }
    }

    public static bool IsBucket(string? location) => location is not null && S3Address.TryParse(location) is not null;

    private static void Export(string variable, string? value)
    {
        if (value is not null)
        {
            Environment.SetEnvironmentVariable(variable, value);
        }
    }
}
