--
-- PostgreSQL database dump
--

\restrict 3eRUCRSzsAdYWc6PdmgEKV1MbD0nG9idGTXWnf4Jvb7paJuSNcJTSYFmakBLwr6

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: forget(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.forget() RETURNS void
    LANGUAGE plpgsql
    AS $$ BEGIN DELETE FROM config_info; -- it's gone
END $$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: config_info; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.config_info (
    id bigint NOT NULL,
    data_id character varying(255) NOT NULL,
    group_id character varying(255),
    content text NOT NULL,
    md5 character varying(32),
    gmt_create timestamp without time zone DEFAULT '2026-01-01 00:00:00'::timestamp without time zone NOT NULL,
    gmt_modified timestamp without time zone DEFAULT '2026-01-01 00:00:00'::timestamp without time zone NOT NULL,
    src_user text,
    src_ip character varying(20),
    app_name character varying(128),
    tenant_id character varying(128) DEFAULT ''::character varying,
    c_desc character varying(256),
    c_use character varying(64),
    effect character varying(64),
    type character varying(64),
    c_schema text,
    encrypted_data_key text DEFAULT ''::text NOT NULL
);


--
-- Name: TABLE config_info; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.config_info IS 'it''s C:\';


--
-- Name: config_info_beta; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.config_info_beta (
    id bigint
);


--
-- Name: config_info_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.config_info_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: config_info_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.config_info_id_seq OWNED BY public.config_info.id;


--
-- Name: his_config_info; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.his_config_info (
    id bigint,
    content text
);


--
-- Name: tenant_info; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.tenant_info (
    id bigint,
    tenant_id text,
    tenant_name text
);


--
-- Name: config_info id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.config_info ALTER COLUMN id SET DEFAULT nextval('public.config_info_id_seq'::regclass);


--
-- Data for Name: config_info; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.config_info (id, data_id, group_id, content, md5, gmt_create, gmt_modified, src_user, src_ip, app_name, tenant_id, c_desc, c_use, effect, type, c_schema, encrypted_data_key) FROM stdin;
1	phone.yaml	G	phone: ^1\\d{10}$	98a43663af2857ae4a5756bb397f75a4	2026-01-01 00:00:00	2026-01-01 00:00:00	\N	\N	\N		订单	\N	\N	\N	\N	
2	path	G	C:\\new\\table\\	2f1699c9cb61c99f7a8e35abdc0d9375	2026-01-01 00:00:00	2026-01-01 00:00:00	\N	\N	\N		\N	\N	\N	\N	\N	
3	lines	G	a: 1\r\nb:\t"it's" # 名\n-- c /* $$ `\n\\.\n\\N\n	981189aaafd880a909e07a449d484ee6	2026-01-01 00:00:00	2026-01-01 00:00:00	\N	\N	\N		\N	\N	\N	\N	\N	
4	plain	G	1	c4ca4238a0b923820dcc509a6f75849b	2026-01-01 00:00:00	2026-01-01 00:00:00	\N	\N	\N			\N	\N	\N	\N	
\.


--
-- Data for Name: config_info_beta; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.config_info_beta (id) FROM stdin;
\.


--
-- Data for Name: his_config_info; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.his_config_info (id, content) FROM stdin;
1	it's\nINSERT INTO config_info VALUES (0);\\
\.


--
-- Data for Name: tenant_info; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.tenant_info (id, tenant_id, tenant_name) FROM stdin;
1	f3a1	prod
\.


--
-- Name: config_info_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.config_info_id_seq', 4, true);


--
-- Name: config_info config_info_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.config_info
    ADD CONSTRAINT config_info_pkey PRIMARY KEY (id);


--
-- PostgreSQL database dump complete
--

\unrestrict 3eRUCRSzsAdYWc6PdmgEKV1MbD0nG9idGTXWnf4Jvb7paJuSNcJTSYFmakBLwr6

