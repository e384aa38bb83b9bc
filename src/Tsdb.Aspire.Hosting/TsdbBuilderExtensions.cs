using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Adds TsdbServer to an Aspire application.</summary>
public static class TsdbBuilderExtensions
{
    // These three are defined by tools/packaging/Containerfile and the command that builds it.
    private const string Image = "tsdb";
    private const string DataDirectory = "/data";
    private const int ContainerPort = 9201;

    private const int SecretLength = 43; // letters and digits: 256 bits, with nothing to escape in a header or connection string

    /// <summary>Adds a server that keeps its data in a volume and receives the OTLP metrics of all projects.</summary>
    /// <remarks>
    /// It runs the local image <c>tsdb:latest</c>, which is never pulled; for one in a registry, call <see cref="WithRegistryImage"/>. Unless
    /// <see cref="WithToken"/> is called, it accepts anonymous requests when it is run, and requires the generated secret <c>NAME-secret</c> when published.
    /// </remarks>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="port">The port on the host; null for a free one.</param>
    public static IResourceBuilder<TsdbResource> AddTsdb(this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ParameterResource? secret = builder.ExecutionContext.IsPublishMode
            ? ParameterResourceBuilderExtensions.CreateGeneratedParameter(
                builder, $"{name}-secret", secret: true, new GenerateParameterDefault { MinLength = SecretLength, Special = false })
            : null;
        var server = new TsdbResource(name) { TokenParameter = secret };
        builder.Eventing.Subscribe<BeforeStartEvent>((start, _) =>
        {
            MetricsRouting.Apply(start.Model, server);
            return Task.CompletedTask;
        });
        return builder.AddResource(server)
            .WithImage(Image, "latest")
            .WithImagePullPolicy(ImagePullPolicy.Never) // the name has no registry, so a pull would run an unrelated image
            .WithArgs(context =>
            {
                // Any argument replaces the image's default ones, so the access policy is always stated.
                foreach (string argument in server.TokenParameter is null ? ["--allow-anonymous"] : (string[])["--anonymous", "none"])
                {
                    context.Args.Add(argument);
                }
            })
            .WithEnvironment(context =>
            {
                if (secret is not null && server.TokenParameter == secret)
                {
                    // The secret exists only at deployment, so its hash cannot be passed.
                    context.EnvironmentVariables["TSDB__StaticTokens"] = ReferenceExpression.Create($"aspire:read,write,admin:secret={secret}");
                }
            })
            .WithDataVolume()
            .WithHttpEndpoint(port, ContainerPort, TsdbResource.EndpointName)
            .WithHttpHealthCheck("/-/ready", endpointName: TsdbResource.EndpointName)
            .WithUrlForEndpoint(TsdbResource.EndpointName, url => url.DisplayText = "Web UI");
    }

    /// <summary>Keeps the data in a volume, instead of the earlier volume or bind mount.</summary>
    /// <param name="builder">The server.</param>
    /// <param name="name">The name of the volume; null for the default, which is derived from the app host and the resource.</param>
    public static IResourceBuilder<TsdbResource> WithDataVolume(this IResourceBuilder<TsdbResource> builder, string? name = null) =>
        WithoutDataMount(builder).WithVolume(name ?? VolumeNameGenerator.Generate(builder, "data"), DataDirectory);

    /// <summary>Keeps the data in a directory of the host, instead of the earlier volume or bind mount.</summary>
    /// <param name="builder">The server.</param>
    /// <param name="source">The directory, relative to the app host. The image's user, 1654, must be able to write to it.</param>
    public static IResourceBuilder<TsdbResource> WithDataBindMount(this IResourceBuilder<TsdbResource> builder, string source)
    {
        ArgumentException.ThrowIfNullOrEmpty(source);
        return WithoutDataMount(builder).WithBindMount(source, DataDirectory);
    }

    /// <summary>Runs an image from a registry instead of the local one.</summary>
    /// <param name="builder">The server.</param>
    /// <param name="image">The image, such as <c>registry.example.org/tsdb:0.4.0</c>.</param>
    public static IResourceBuilder<TsdbResource> WithRegistryImage(this IResourceBuilder<TsdbResource> builder, string image) =>
        builder.WithImage(image).WithImagePullPolicy(ImagePullPolicy.Default);

    /// <summary>Rejects anonymous requests, and passes a token to the projects in the connection string and the OTLP headers.</summary>
    /// <param name="builder">The server.</param>
    /// <param name="token">An access token from <c>tsdb token create</c>; the server stores it in its volume.</param>
    public static IResourceBuilder<TsdbResource> WithToken(this IResourceBuilder<TsdbResource> builder, IResourceBuilder<ParameterResource> token)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(token);
        builder.Resource.TokenParameter = token.Resource;
        return builder;
    }

    /// <summary>Sends a resource's OTLP metrics to a server. Projects need this only if there are several servers.</summary>
    /// <typeparam name="T">The type of the resource.</typeparam>
    /// <param name="builder">A project, container or executable.</param>
    /// <param name="server">The server.</param>
    public static IResourceBuilder<T> WithTsdbMetrics<T>(this IResourceBuilder<T> builder, IResourceBuilder<TsdbResource> server)
        where T : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(server);
        return builder.WithAnnotation(new MetricsTargetAnnotation(server.Resource));
    }

    /// <summary>Leaves a project's metrics with the Aspire dashboard.</summary>
    /// <typeparam name="T">The type of the resource.</typeparam>
    /// <param name="builder">The project.</param>
    public static IResourceBuilder<T> WithoutTsdbMetrics<T>(this IResourceBuilder<T> builder)
        where T : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithAnnotation(new MetricsTargetAnnotation(null));
    }

    private static IResourceBuilder<TsdbResource> WithoutDataMount(IResourceBuilder<TsdbResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ResourceAnnotationCollection annotations = builder.Resource.Annotations;
        foreach (ContainerMountAnnotation mount in annotations.OfType<ContainerMountAnnotation>().Where(mount => mount.Target == DataDirectory).ToArray())
        {
            annotations.Remove(mount);
        }

        return builder;
    }
}
